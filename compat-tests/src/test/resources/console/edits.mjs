// Browser tests that a dialog changes only what the user has edited. They need a real node.
import assert from 'node:assert/strict'

const UUID = '00010203-0405-0607-0809-0a0b0c0d0eff'

function controls(page, driver) {
  const dialog = page.getByRole('dialog')
  const click = (name, within = page) => within.getByRole('button', { name, exact: true }).click()
  const url = path => `${driver.base}/console/api/${path}`
  return {
    click,
    field: label => dialog.getByLabel(label, { exact: true }),
    get: async path => (await page.request.get(url(path))).json(),
    async post(path, data) {
      const response = await page.request.post(url(path), { data, headers: { 'X-Odradek-Console': '1' } })
      assert.ok(response.ok(), await response.text())
      return response.json()
    },
    /** Submits the dialog, and returns the body of its request. */
    async submit(name) {
      const [request] = await Promise.all([page.waitForRequest(each => each.method() === 'POST'), click(name, dialog)])
      await dialog.waitFor({ state: 'detached' })
      return request.postDataJSON()
    }
  }
}

const STEPS = {
  async 'resend with an edit'(page, driver, { click, field, get, post, submit }) {
    await post('topics/create', { name: 'edits', partitions: 2 })
    const headers = [null, { text: '' }, { text: 'a\rb' }, { base64: '/w==' }].map(value => ({ key: 'a\nb', value }))
    const edits = [
      ['\0\0\0\0\x01\r\x06Bob', '42', '52'],
      ['Bob\r\nmixed\n', '42', '52'],
      ['\uFEFFBob\r\n9007199254740993 \r\n', 'B', 'R']
    ]
    for (const [text, from, to] of edits) {
      const original = { topic: 'edits', partition: 1, key: { text: '' }, value: { text }, headers }
      const { offset } = await post('records/produce', original)
      await driver.goto(`#/topics/edits/records?partition=1&from=offset&at=${offset}`)
      await page.locator('.more').click()
      await click('Resend')
      await field('Value').fill((await field('Value').inputValue()).replace(from, to))
      await field('Key encoding').selectOption('Base64')
      await field('Header 3 value encoding').selectOption('null')
      await field('Header 3 value encoding').selectOption('Base64')
      await driver.screenshot('resend')
      assert.equal((await submit('Resend')).partition, 1)
      const copy = await get(`record?topic=edits&partition=1&offset=${offset + 1}`)
      assert.deepEqual([copy.key, copy.value.text, copy.headers], [original.key, text.replace('B', 'R'), headers])
    }
  },

  async 'produce and find integers and UUIDs'(page, driver, { click, field, submit }) {
    await driver.goto('#/topics/edits/records?text=-9007199254740993&keyAs=int&valueAs=uuid&headersAs=uint')
    await page.getByText('Complete.').waitFor()
    await click('Produce record')
    const parts = [
      ['Key', 'int32', '-9007199254740993'],
      ['Value', 'UUID', UUID],
      ['Headers', 'int16', 'n=-1']
    ]
    for (const [label, encoding, text] of parts) {
      await field(label).fill(text)
      await field(`${label} encoding`).selectOption(encoding)
    }
    await click('Produce')
    await page.getByText('The key is not valid as int32.').waitFor()
    await driver.screenshot('produce')
    await field('Key encoding').selectOption('int64')
    assert.deepEqual((await submit('Produce')).key, { base64: '/9////////8=' })
    await page.getByRole('button', { name: UUID }).click()
    assert.deepEqual(await page.locator('pre').allTextContents(), ['-9007199254740993', UUID, '65535'])
    await driver.screenshot('formats')
  },

  async 'show escaped JSON'(page, driver, { post }) {
    await post('records/produce', { topic: 'edits', value: { text: '{"name":"M\\u00fcller"}' } })
    await driver.goto('#/topics/edits/records?text=Müller')
    await page.locator('mark', { hasText: 'Müller' }).waitFor()
  },

  async 'edit one quota'(_page, driver, { click, field, post, submit }) {
    await post('quotas/alter', {
      entity: { user: 'edits' },
      set: { producer_byte_rate: 1e18, request_percentage: 0.5 }
    })
    await driver.goto('#/quotas')
    await click('Edit quota for user edits')
    await field('Consumer byte rate (bytes/s)').fill('7')
    assert.deepEqual(await submit('Set'), { entity: { user: 'edits' }, set: { consumer_byte_rate: 7 }, delete: [] })
  },

  async 'edit multi-line and hidden settings'(page, driver, { click, field, submit }) {
    const items = [
      { name: 'rules', value: 'a\r\nb' },
      { name: 'secret', sensitive: true }
    ]
    await page.route(/api\/configs/, route => route.fulfill({ json: { items } }))
    await driver.goto('#/topics/edits/settings')
    await click('Edit rules')
    await field('Value').fill(`${await field('Value').inputValue()}c`)
    assert.deepEqual((await submit('Save')).set, { rules: 'a\r\nbc' })
    await click('Edit secret')
    assert.ok(await field('Value').evaluate(input => input.validity.valueMissing))
    await click('Cancel')
  },

  async 'change a password'(_page, driver, { click, field, post, submit }) {
    await post('users/set', { name: 'edits', mechanism: 'SCRAM-SHA-256', password: 'old' })
    await driver.goto('#/users')
    await click('Change password for edits')
    await field('Password').fill('new')
    assert.equal((await submit('Save')).mechanism, 'SCRAM-SHA-256')
  }
}

export async function editExactly(page, driver) {
  await driver.goto('#/topics')
  for (const [name, step] of Object.entries(STEPS)) {
    console.log(name)
    await step(page, driver, controls(page, driver))
  }
}
