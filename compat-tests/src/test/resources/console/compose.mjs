// The console of a Compose file, seen from the host. `ComposeIT` has written the record `one` to the topic `first`.
import assert from 'node:assert/strict'

/** Reads a record and creates a topic without logging in. */
export async function useWithoutLogin(page, driver) {
  await driver.goto('')
  await driver.screenshot('overview')
  assert.equal(await page.getByLabel('Password').count(), 0)

  await driver.goto('#/topics/first/records')
  await page.getByRole('main').getByText('one', { exact: true }).waitFor()
  await driver.screenshot('records')

  await driver.goto('#/topics')
  await page.getByRole('button', { name: 'Create topic', exact: true }).click()
  const dialog = page.getByRole('dialog')
  await dialog.getByLabel('Name', { exact: true }).fill('from-browser')
  await dialog.getByRole('button', { name: 'Create', exact: true }).click()
  await page.getByRole('heading', { name: 'from-browser' }).waitFor()
}
