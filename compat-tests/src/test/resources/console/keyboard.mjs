// Keyboard-only tests: every action is performed with Tab, Enter, Space, the arrow keys and typing.
import assert from 'node:assert/strict'
import { waitUntilLoaded } from './browser.mjs'

const MAX_TABS = 300
/** Additional tab stops: scrollable tables and the browser window also take the focus. */
const EXTRA_TABS = 10

/** Keyboard actions and assertions for a page. */
export class Keyboard {
  constructor(page) {
    this.page = page
    this.keys = page.keyboard
  }

  /** Returns the accessible name of the focused element. */
  focused() {
    return this.page.evaluate(() => {
      const element = document.activeElement
      return (element.ariaLabel ?? (element.labels?.[0] ?? element).textContent).trim()
    })
  }

  expectFocus(name) {
    return this.page.waitForFunction(expected => {
      const element = document.activeElement
      return (element.ariaLabel ?? (element.labels?.[0] ?? element).textContent).trim() === expected
    }, name)
  }

  /** Presses `key` until the named element has the focus, and asserts that the focus is visible. */
  async tabTo(name, key = 'Tab') {
    // Before the page has loaded, Tab would skip its content and could reach a sidebar link of the same name.
    await waitUntilLoaded(this.page)
    for (let i = 0; i < MAX_TABS; i++) {
      await this.keys.press(key)
      if ((await this.focused()) === name) {
        assert.ok(await this.page.evaluate(isFocusVisible), `the focus on ${name} is not visible`)
        return
      }
    }
    assert.fail(`${key} does not reach ${name}`)
  }

  /** Asserts that Tab reaches every clickable element on the page. */
  async assertAllReachable() {
    await this.page.evaluate(() => {
      window.reached = new Set()
      addEventListener('focusin', event => window.reached.add(event.target))
    })
    const missed = () =>
      this.page.evaluate(() =>
        [...document.querySelectorAll('a, button, input, select, textarea, summary')]
          .filter(each => each.checkVisibility() && !each.disabled && !window.reached.has(each))
          .map(each => each.outerHTML)
      )
    for (let i = (await missed()).length + EXTRA_TABS; i > 0; i--) await this.keys.press('Tab')
    assert.deepEqual(await missed(), [], 'Tab does not reach every control')
  }

  async enter(name, key = 'Tab') {
    await this.tabTo(name, key)
    await this.keys.press('Enter')
  }

  /** Replaces the content of a field. */
  async fill(label, text) {
    await this.tabTo(label)
    await this.type(text)
  }

  async type(text) {
    await this.keys.press('Control+A')
    await this.keys.press('Delete')
    await this.keys.type(text)
  }

  async choose(label, option) {
    await this.tabTo(label)
    const selected = () => this.page.evaluate(() => document.activeElement.selectedOptions[0].textContent)
    await this.keys.press('Home')
    for (let current = await selected(), previous; current !== option; current = await selected()) {
      assert.notEqual(current, previous, `${label} has no option ${option}`)
      previous = current
      await this.keys.press('ArrowDown')
    }
  }

  /** Opens a page from the sidebar. */
  async open(name, title = name) {
    await this.enter(name)
    await this.expectFocus(title)
    await waitUntilLoaded(this.page)
  }

  expectNotification(text) {
    return this.page.locator('.notification', { hasText: text }).waitFor()
  }

  expectText(text) {
    return this.page.getByText(text).first().waitFor()
  }

  /** Waits for the total of a list. The match is exact because `10,001 topics` contains `1 topic`. */
  expectTotal(total) {
    return this.page.locator('.total').getByText(total, { exact: true }).waitFor()
  }

  /** Types the confirmation text of a destructive dialog and submits it. */
  async confirm(word) {
    await this.page.getByRole('dialog').locator('.danger').waitFor()
    await this.keys.type(word)
    await this.keys.press('Enter')
  }
}

/** Runs in the browser. */
function isFocusVisible() {
  const { outlineStyle, outlineWidth } = getComputedStyle(document.activeElement)
  const { top, bottom, left, right } = document.activeElement.getBoundingClientRect()
  return (
    outlineStyle !== 'none' &&
    parseFloat(outlineWidth) >= 2 &&
    bottom > 0 &&
    top < innerHeight &&
    right > 0 &&
    left < innerWidth
  )
}

/**
 * The keyboard steps for each operation that changes something, by API path, starting from any page. The build compares
 * the paths with those of the node. Later entries depend on the state that earlier ones leave.
 */
export const CHANGES = {
  async 'topics/create'(keyboard) {
    await keyboard.open('Topics')
    await keyboard.enter('Create topic')
    await keyboard.expectFocus('Name')
    await keyboard.keys.press('Escape')
    await keyboard.expectFocus('Create topic')
    await keyboard.keys.press('Space')
    await keyboard.keys.type('no such name!')
    await keyboard.enter('Create')
    await keyboard.page.getByRole('alert').waitFor()
    await keyboard.expectFocus('Create')
    await keyboard.tabTo('Name', 'Shift+Tab')
    await keyboard.type('typed')
    await keyboard.fill('Partitions', '2')
    await keyboard.fill('Settings', 'retention.ms=5000000')
    await keyboard.enter('Create')
    await keyboard.expectNotification('Created topic typed')
    await keyboard.expectFocus('Topics / typed')
  },
  async 'topics/partitions'(keyboard) {
    await keyboard.enter('Add partitions')
    await keyboard.expectFocus('Total partitions')
    await keyboard.keys.press('ArrowUp')
    await keyboard.keys.press('Enter')
    await keyboard.expectNotification('Increased the partition count of typed to 4')
    await keyboard.expectFocus('Add partitions')
  },
  async 'records/produce'(keyboard) {
    // Tab would reach the column heading of the same name first.
    await keyboard.enter('Records', 'Shift+Tab')
    await keyboard.enter('Produce record')
    await keyboard.fill('Key', 'a key')
    await keyboard.fill('Value', 'by hand')
    await keyboard.tabTo('Null value (a tombstone, which deletes the key in a compacted topic)')
    await keyboard.keys.press('Space')
    await keyboard.keys.press('Space')
    await keyboard.fill('Headers', 'trace=1')
    await keyboard.enter('Produce')
    await keyboard.expectNotification('at offset 0')
    await keyboard.expectFocus('Produce record')
  },
  async 'records/search'(keyboard) {
    await keyboard.fill('Search', 'BY HAND')
    await keyboard.keys.press('Enter')
    await keyboard.expectText('Complete.')
    await keyboard.expectText('1 match;')
  },
  async 'records/resend'(keyboard) {
    await keyboard.enter('by hand 1 header')
    await keyboard.enter('Resend')
    await keyboard.expectFocus('Topic')
    await keyboard.fill('Value', 'again')
    await keyboard.enter('Remove header 1')
    await keyboard.enter('Resend')
    await keyboard.expectNotification('at offset 1')
    await keyboard.expectFocus('Resend')
  },
  async 'configs/alter'(keyboard) {
    await keyboard.open('Client metrics')
    await keyboard.enter('Add subscription')
    await keyboard.expectFocus('Name')
    await keyboard.keys.type('consumers')
    await keyboard.fill('Metrics', 'org.apache.kafka.consumer.')
    await keyboard.keys.press('Enter')
    await keyboard.expectText('org.apache.kafka.consumer.')
    await keyboard.enter('Edit consumers')
    await keyboard.fill('Push interval (ms)', '420000')
    await keyboard.keys.press('Enter')
    await keyboard.expectText('7 min')
    await keyboard.enter('Delete consumers')
    await keyboard.confirm('consumers')
    await keyboard.expectNotification('Deleted subscription consumers')
    await keyboard.page.getByRole('button', { name: 'Delete consumers' }).waitFor({ state: 'detached' })
    await keyboard.open('Settings', 'Broker settings')
    await keyboard.enter('Add setting')
    await keyboard.expectFocus('Name')
    await keyboard.keys.type('log.retention.ms')
    await keyboard.fill('Value', '86400000')
    await keyboard.keys.press('Enter')
    await keyboard.expectNotification('Set log.retention.ms')
    await keyboard.expectFocus('Add setting')
    await keyboard.open('Topics')
    await keyboard.fill('Search topics', 'typed')
    await keyboard.expectTotal('1 topic')
    await keyboard.enter('typed')
    await keyboard.expectFocus('Topics / typed')
    await keyboard.enter('Settings')
    await keyboard.enter('Edit retention.ms')
    await keyboard.expectFocus('Value')
    await keyboard.type('ever')
    await keyboard.keys.press('Enter')
    await keyboard.page.getByRole('alert').waitFor()
    await keyboard.expectFocus('Value')
    await keyboard.type('3600000')
    await keyboard.keys.press('Enter')
    await keyboard.expectNotification('Updated retention.ms')
    await keyboard.expectFocus('Edit retention.ms')
    await keyboard.enter('Reset retention.ms')
    await keyboard.enter('Reset')
    await keyboard.expectNotification('Reset retention.ms')
    // The Reset button was removed along with the override.
    await keyboard.expectFocus('Edit retention.ms')
  },
  async 'transactions/abort'(keyboard) {
    await keyboard.enter('Transactions', 'Shift+Tab')
    await keyboard.enter('Abort the transaction at offset 7 of typed-0')
    await keyboard.confirm('typed')
    await keyboard.expectNotification('Aborted the transaction')
  },
  async 'topics/replication-factor'(keyboard) {
    await keyboard.enter('Partitions')
    await keyboard.enter('Change replication factor')
    await keyboard.expectFocus('Replication factor')
    await keyboard.type('2')
    await keyboard.keys.press('Enter')
    await keyboard.confirm('typed')
    await keyboard.expectNotification('Started the reassignment')
  },
  async 'topics/delete-records'(keyboard) {
    await keyboard.enter('Delete records')
    await keyboard.enter('Preview')
    await keyboard.confirm('typed')
    await keyboard.expectNotification('Deleted records in 1 partition')
    await keyboard.expectFocus('Delete records')
  },
  async 'topics/delete'(keyboard) {
    await keyboard.enter('Delete')
    await keyboard.confirm('typed')
    await keyboard.expectNotification('Deleted topic typed')
    await keyboard.expectFocus('Topics')
  },
  async 'groups/reset'(keyboard) {
    await keyboard.open('Groups')
    await keyboard.enter('billing')
    await keyboard.expectFocus('Groups / billing')
    await keyboard.enter('Reset offsets')
    await keyboard.choose('Reset to', 'current offset, shifted')
    await keyboard.fill('Shift by', '-5')
    await keyboard.keys.press('Enter')
    await keyboard.expectFocus('Type billing to reset')
    await keyboard.confirm('billing')
    await keyboard.expectNotification('Reset 3 offsets of group billing')
    await keyboard.expectFocus('Reset offsets')
  },
  async 'groups/delete-offsets'(keyboard) {
    await keyboard.enter('Delete offsets')
    await keyboard.choose('Topic', 'orders')
    await keyboard.tabTo('Type billing to delete')
    await keyboard.confirm('billing')
    await keyboard.expectNotification('Deleted 3 offsets of group billing in orders')
  },
  async 'groups/delete'(keyboard) {
    await keyboard.enter('Delete')
    await keyboard.confirm('billing')
    await keyboard.expectNotification('Deleted group billing')
    await keyboard.expectFocus('Groups')
  },
  async 'users/set'(keyboard) {
    await keyboard.open('Users')
    await keyboard.enter('Add user')
    await keyboard.expectFocus('Name')
    await keyboard.keys.type('zoe')
    await keyboard.choose('Mechanism', 'SCRAM-SHA-256')
    await keyboard.fill('Password', 'secret')
    await keyboard.keys.press('Enter')
    await keyboard.expectNotification('Set the password for zoe')
    await keyboard.expectFocus('Add user')
    await keyboard.enter('Change password for alice')
    await keyboard.fill('Password', 'another')
    await keyboard.keys.press('Enter')
    await keyboard.expectNotification('Set the password for alice')
    await keyboard.expectFocus('Change password for alice')
  },
  async 'users/delete'(keyboard) {
    await keyboard.enter('Delete SCRAM-SHA-256 credential of zoe')
    await keyboard.confirm('zoe')
    await keyboard.expectNotification('Deleted the SCRAM-SHA-256 credential of zoe')
    // The focus moves to the previous row.
    await keyboard.expectFocus('Change password for alice')
  },
  async 'acls/create'(keyboard) {
    await keyboard.open('ACLs')
    await keyboard.enter('Create ACL')
    await keyboard.expectFocus('Principal')
    await keyboard.keys.type('User:zoe')
    await keyboard.choose('Permission', 'deny')
    await keyboard.choose('Operation', 'write')
    await keyboard.fill('Resource name', 'orders')
    await keyboard.keys.press('Enter')
    await keyboard.expectNotification('deny write on topic orders for User:zoe')
    await keyboard.expectFocus('Create ACL')
  },
  async 'acls/delete'(keyboard) {
    await keyboard.enter('Delete ACL: deny write on topic orders for User:zoe')
    await keyboard.confirm('User:zoe')
    await keyboard.expectNotification('Deleted the ACL')
  },
  async 'quotas/alter'(keyboard) {
    await keyboard.open('Quotas')
    await keyboard.enter('Set quota')
    await keyboard.fill('User', 'alice')
    await keyboard.fill('Producer byte rate (bytes/s)', '1048576')
    await keyboard.keys.press('Enter')
    await keyboard.expectNotification('Set the quota for user alice')
    await keyboard.enter('Edit quota for user alice')
    await keyboard.fill('Consumer byte rate (bytes/s)', '2097152')
    await keyboard.keys.press('Enter')
    await keyboard.expectText('2097152')
    await keyboard.expectFocus('Edit quota for user alice')
    await keyboard.enter('Delete quota for user alice')
    await keyboard.confirm('user alice')
    await keyboard.expectNotification('Deleted the quota for user alice')
    // No row is left.
    await keyboard.expectFocus('Set quota')
  },
  async 'subjects/check'(keyboard) {
    await keyboard.open('Schemas')
    await keyboard.enter('Register schema')
    await keyboard.expectFocus('Subject')
    await keyboard.keys.type('typed-value')
    await keyboard.choose('Type', 'JSON Schema')
    await keyboard.fill('Schema', '{"type":"string"}')
    await keyboard.enter('Check compatibility')
    await keyboard.expectText('The schema is compatible.')
  },
  async 'subjects/register'(keyboard) {
    await keyboard.enter('Register')
    await keyboard.expectNotification('Version 1 of typed-value has the schema ID 1')
    await keyboard.expectFocus('Schemas / typed-value')
  },
  async 'subjects/configure'(keyboard) {
    await keyboard.enter('Edit mode')
    await keyboard.expectFocus('Mode')
    await keyboard.keys.press('ArrowDown')
    await keyboard.enter('Save')
    await keyboard.expectNotification('Changed the mode of typed-value')
    await keyboard.expectFocus('Edit mode')
  },
  async 'subjects/delete'(keyboard) {
    await keyboard.enter('Delete version')
    await keyboard.confirm('typed-value')
    await keyboard.expectNotification('Soft-deleted version 1 of typed-value')
    await keyboard.expectFocus('Delete version')
  },
  async 'moves/start'(keyboard) {
    await keyboard.open('Reassignments', 'Partition reassignments')
    await keyboard.enter('Reassign partition')
    await keyboard.keys.type('orders')
    await keyboard.fill('Partition', '2')
    await keyboard.fill('Replicas', '4, 1, 2')
    await keyboard.keys.press('Enter')
    await keyboard.expectNotification('Started reassignment of orders-2')
    await keyboard.expectFocus('Reassign partition')
  },
  async 'moves/cancel'(keyboard) {
    await keyboard.enter('Cancel reassignment of orders, partition 2')
    await keyboard.enter('Cancel reassignment')
    await keyboard.expectNotification('Canceled reassignment of orders-2')
    await keyboard.expectFocus('Reassign partition')
  },
  async 'balancer/drain'(keyboard) {
    await keyboard.open('Balancer')
    await keyboard.enter('Drain broker 2')
    await keyboard.enter('Drain')
    await keyboard.expectNotification('Added broker 2 to the drain list')
    await keyboard.enter('Stop draining broker 2')
    await keyboard.enter('Stop draining')
    await keyboard.expectNotification('Removed broker 2 from the drain list')
  }
}

/** The keyboard steps for read-only actions. */
export const VIEWS = {
  async 'skip to the main content'(keyboard) {
    await keyboard.keys.press('Tab')
    await keyboard.expectFocus('Skip to main content')
    await keyboard.keys.press('Enter')
    await keyboard.page.waitForFunction(() => document.activeElement.matches('main'))
  },
  async 'select the theme'(keyboard) {
    await keyboard.choose('Theme', 'Dark')
    await keyboard.page.waitForFunction(() => document.documentElement.dataset.theme === 'dark')
    await keyboard.keys.press('Home')
    await keyboard.page.waitForFunction(() => document.documentElement.dataset.theme === '')
  },
  async 'search, filter and paginate'(keyboard) {
    await keyboard.open('Topics')
    await keyboard.fill('Search topics', 'topic-00')
    await keyboard.expectTotal('100 topics')
    await keyboard.expectFocus('Search topics')
    await keyboard.type('topic-0')
    await keyboard.expectTotal('1,000 topics')
    await keyboard.enter('Next page')
    await keyboard.expectText('Page 2')
    await keyboard.expectFocus('Next page')
    for (let page = 3; page <= 20; page++) {
      await keyboard.keys.press('Enter')
      await keyboard.expectText(`Page ${page}`)
    }
    // There is no next page.
    await keyboard.expectFocus('First page')
    await keyboard.fill('Search topics', '')
    await keyboard.tabTo('Only with problems')
    await keyboard.keys.press('Space')
    await keyboard.expectTotal('1 topic')
    await keyboard.expectFocus('Only with problems')
  },
  async 'read records'(keyboard) {
    await keyboard.enter('degraded')
    await keyboard.open('Topics')
    await keyboard.fill('Search topics', 'orders')
    await keyboard.expectTotal('1 topic')
    await keyboard.enter('orders')
    await keyboard.expectFocus('Topics / orders')
    await keyboard.enter('Records')
    await keyboard.fill('Partition', '0')
    await keyboard.choose('From', 'offset')
    await keyboard.fill('Offset', '5')
    await keyboard.choose('Value format', 'hex')
    await keyboard.enter('Read')
    await keyboard.expectText('order-5')
    await keyboard.expectFocus('Read')
    await keyboard.enter('Next records')
    await keyboard.expectText('order-55')
    await keyboard.keys.press('Alt+ArrowLeft')
    await keyboard.expectText('order-5')
    await keyboard.tabTo('Records')
    // The tab link has the same name as its table.
    await keyboard.tabTo('Records')
    await keyboard.keys.press('Tab')
    await keyboard.keys.press('Enter')
    await keyboard.expectText('000000  ')
    await keyboard.keys.press('Space')
    await keyboard.page.locator('.details').waitFor({ state: 'detached' })
  },
  async 'show more rows of a long table'(keyboard) {
    await keyboard.open('Groups')
    await keyboard.fill('Search groups', 'wide')
    await keyboard.expectTotal('1 group')
    await keyboard.enter('wide')
    await keyboard.expectFocus('Groups / wide')
    await keyboard.enter('Show more')
    await keyboard.expectText('250 of 450 partitions')
    await keyboard.keys.press('Enter')
    // All rows are shown, so the button is removed.
    await keyboard.page.locator('.pager').waitFor({ state: 'detached' })
    await keyboard.page.waitForFunction(() => document.activeElement.closest('tr') !== null)
  },
  async 'open the menu on a narrow screen'(keyboard) {
    const size = keyboard.page.viewportSize()
    await keyboard.page.setViewportSize({ ...size, width: 390 })
    await keyboard.enter('Menu')
    await keyboard.open('Quorum')
    await keyboard.page.getByRole('button', { name: 'Menu', expanded: false }).waitFor()
    await keyboard.page.setViewportSize(size)
  },
  async 'search old clients'(keyboard) {
    await keyboard.open('Old clients')
    await keyboard.expectText('Old clients are unknown for broker 3: it runs Apache Kafka')
    await keyboard.expectText('The list is truncated for broker 2')
    await keyboard.fill('Search clients', 'telegraf')
    await keyboard.expectTotal('≥ 1 client')
  },
  async 'search settings'(keyboard) {
    await keyboard.open('Settings', 'Broker settings')
    await keyboard.enter('Broker 1')
    await keyboard.fill('Search settings', 'cleaner')
    await keyboard.expectTotal('1 setting')
    await keyboard.enter('log.cleaner.threads')
    await keyboard.expectText('The number of log cleaner threads')
    await keyboard.tabTo('Hide defaults', 'Shift+Tab')
    await keyboard.keys.press('Space')
    await keyboard.expectText('No matching settings')
  }
}
