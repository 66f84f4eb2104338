// The console without a mouse: every action by Tab, Enter, Space, arrows and typing.
import assert from 'node:assert/strict'
import { isLoaded } from './browser.mjs'

const TABS_MAX = 300
/** Tables, which arrows scroll, and the browser's own window have the focus in between. */
const EXTRA_TABS = 10

/** What a person at a keyboard does and sees. */
export class Hands {
  constructor(page) {
    this.page = page
    this.keys = page.keyboard
  }

  /** What has the focus, as a screen reader calls it. */
  focused() {
    return this.page.evaluate(() => {
      const element = document.activeElement
      return (element.ariaLabel ?? (element.labels?.[0] ?? element).textContent).trim()
    })
  }

  hasFocus(name) {
    return this.page.waitForFunction(wanted => {
      const element = document.activeElement
      return (element.ariaLabel ?? (element.labels?.[0] ?? element).textContent).trim() === wanted
    }, name)
  }

  /** Presses Tab, or another key, until the focus is there, where it must be seen. */
  async tabTo(name, key = 'Tab') {
    // Until then the keys would pass the page, and find a link of the same name at its side.
    await isLoaded(this.page)
    for (let i = 0; i < TABS_MAX; i++) {
      await this.keys.press(key)
      if ((await this.focused()) === name) {
        assert.ok(await this.page.evaluate(isSeen), `the focus on ${name} is not seen`)
        return
      }
    }
    assert.fail(`${key} does not lead to ${name}`)
  }

  /** Everything that a mouse could press on this page. */
  async reachAll() {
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
    assert.deepEqual(await missed(), [], 'Tab does not lead to everything')
  }

  async enter(name) {
    await this.tabTo(name)
    await this.keys.press('Enter')
  }

  /** In place of what is there. */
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
    const chosen = () => this.page.evaluate(() => document.activeElement.selectedOptions[0].textContent)
    await this.keys.press('Home')
    for (let now = await chosen(), before; now !== option; now = await chosen()) {
      assert.notEqual(now, before, `${label} has no ${option}`)
      before = now
      await this.keys.press('ArrowDown')
    }
  }

  /** Goes to a page by the links at the side. */
  async open(name, title = name) {
    await this.enter(name)
    await this.hasFocus(title)
    await isLoaded(this.page)
  }

  said(text) {
    return this.page.locator('.said', { hasText: text }).waitFor()
  }

  shown(text) {
    return this.page.getByText(text).first().waitFor()
  }

  /** Waits until a list has so many items: `1 topic`, which is a part of `10,001 topics`, too. */
  listed(total) {
    return this.page.locator('.total').getByText(total, { exact: true }).waitFor()
  }

  /** Types the word that a dialog wants before it destroys something. */
  async confirm(word) {
    await this.page.getByRole('dialog').locator('.danger').waitFor()
    await this.keys.type(word)
    await this.keys.press('Enter')
  }
}

/** Runs in the browser. */
function isSeen() {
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
  async 'topics/create'(hands) {
    await hands.open('Topics')
    await hands.enter('Create a topic')
    await hands.hasFocus('Name')
    await hands.keys.press('Escape')
    await hands.hasFocus('Create a topic')
    await hands.keys.press('Space')
    await hands.keys.type('no such name!')
    await hands.enter('Create')
    await hands.page.getByRole('alert').waitFor()
    await hands.hasFocus('Create')
    await hands.tabTo('Name', 'Shift+Tab')
    await hands.type('typed')
    await hands.fill('Partitions', '2')
    await hands.fill('Settings', 'retention.ms=5000000')
    await hands.enter('Create')
    await hands.said('typed was created')
    await hands.hasFocus('Topics / typed')
  },
  async 'topics/partitions'(hands) {
    await hands.enter('Add partitions')
    await hands.hasFocus('Partitions in all')
    await hands.keys.press('ArrowUp')
    await hands.keys.press('Enter')
    await hands.said('typed gets 4 partitions')
    await hands.hasFocus('Add partitions')
  },
  async 'records/produce'(hands) {
    await hands.enter('Records')
    await hands.enter('Produce a record')
    await hands.fill('Key', 'a key')
    await hands.fill('Value', 'by hand')
    await hands.tabTo('No value: null, which deletes the key in a compacted topic')
    await hands.keys.press('Space')
    await hands.keys.press('Space')
    await hands.fill('Headers', 'trace=1')
    await hands.enter('Produce')
    await hands.said('has offset 0')
    await hands.hasFocus('Produce a record')
  },
  async 'configs/alter'(hands) {
    await hands.open('Client metrics', 'Metrics of clients')
    await hands.enter('Add a subscription')
    await hands.hasFocus('Name')
    await hands.keys.type('consumers')
    await hands.fill('Metrics', 'org.apache.kafka.consumer.')
    await hands.keys.press('Enter')
    await hands.shown('org.apache.kafka.consumer.')
    await hands.enter('Change consumers')
    await hands.fill('Interval in ms', '420000')
    await hands.keys.press('Enter')
    await hands.shown('7 min')
    await hands.enter('Delete consumers')
    await hands.confirm('consumers')
    await hands.said('consumers was deleted')
    await hands.page.getByRole('button', { name: 'Delete consumers' }).waitFor({ state: 'detached' })
    await hands.open('Settings', 'Settings of nodes')
    await hands.enter('Add a setting')
    await hands.hasFocus('Name')
    await hands.keys.type('log.retention.ms')
    await hands.fill('Value', '86400000')
    await hands.keys.press('Enter')
    await hands.said('log.retention.ms was set')
    await hands.hasFocus('Add a setting')
    await hands.open('Topics')
    await hands.fill('Search topics', 'typed')
    await hands.listed('1 topic')
    await hands.enter('typed')
    await hands.hasFocus('Topics / typed')
    await hands.enter('Settings')
    await hands.enter('Change retention.ms')
    await hands.hasFocus('Value')
    await hands.type('ever')
    await hands.keys.press('Enter')
    await hands.page.getByRole('alert').waitFor()
    await hands.hasFocus('Value')
    await hands.type('3600000')
    await hands.keys.press('Enter')
    await hands.said('retention.ms was changed')
    await hands.hasFocus('Change retention.ms')
    await hands.enter('Reset retention.ms')
    await hands.enter('Reset')
    await hands.said('retention.ms was reset')
    // The button has gone with the value.
    await hands.hasFocus('Change retention.ms')
  },
  async 'topics/delete'(hands) {
    await hands.enter('Partitions')
    await hands.enter('Delete')
    await hands.confirm('typed')
    await hands.said('typed was deleted')
    await hands.hasFocus('Topics')
  },
  async 'groups/reset'(hands) {
    await hands.open('Groups')
    await hands.enter('billing')
    await hands.hasFocus('Groups / billing')
    await hands.enter('Reset offsets')
    await hands.choose('To', 'so many records on or back')
    await hands.fill('Records', '-5')
    await hands.keys.press('Enter')
    await hands.hasFocus('Type billing to reset')
    await hands.confirm('billing')
    await hands.said('offsets of billing were reset')
    await hands.hasFocus('Reset offsets')
  },
  async 'groups/delete'(hands) {
    await hands.enter('Delete')
    await hands.confirm('billing')
    await hands.said('billing was deleted')
    await hands.hasFocus('Groups')
  },
  async 'users/set'(hands) {
    await hands.open('Users')
    await hands.enter('Add a user')
    await hands.hasFocus('Name')
    await hands.keys.type('zoe')
    await hands.choose('Mechanism', 'SCRAM-SHA-256')
    await hands.fill('Password', 'secret')
    await hands.keys.press('Enter')
    await hands.said('zoe logs in')
    await hands.hasFocus('Add a user')
    await hands.enter('New password for alice')
    await hands.fill('Password', 'another')
    await hands.keys.press('Enter')
    await hands.said('alice logs in')
    await hands.hasFocus('New password for alice')
  },
  async 'users/delete'(hands) {
    await hands.enter('Delete SCRAM-SHA-256 of zoe')
    await hands.confirm('zoe')
    await hands.said('SCRAM-SHA-256 of zoe was deleted')
    // The row above.
    await hands.hasFocus('New password for alice')
  },
  async 'acls/create'(hands) {
    await hands.open('ACLs')
    await hands.enter('Create an ACL')
    await hands.hasFocus('Principal')
    await hands.keys.type('User:zoe')
    await hands.choose('Permission', 'deny')
    await hands.choose('Operation', 'write')
    await hands.fill('Name', 'orders')
    await hands.keys.press('Enter')
    await hands.said('User:zoe may not write topic orders')
    await hands.hasFocus('Create an ACL')
  },
  async 'acls/delete'(hands) {
    await hands.enter('Delete: User:zoe may not write topic orders')
    await hands.confirm('User:zoe')
    await hands.said('The ACL was deleted')
  },
  async 'quotas/alter'(hands) {
    await hands.open('Quotas')
    await hands.enter('Set a quota')
    await hands.fill('User', 'alice')
    await hands.fill('Bytes produced a second', '1048576')
    await hands.keys.press('Enter')
    await hands.said('The quota of user alice holds')
    await hands.enter('Change quota of user alice')
    await hands.fill('Bytes fetched a second', '2097152')
    await hands.keys.press('Enter')
    await hands.shown('2097152')
    await hands.hasFocus('Change quota of user alice')
    await hands.enter('Delete quota of user alice')
    await hands.confirm('user alice')
    await hands.said('was deleted')
    // No row is left.
    await hands.hasFocus('Set a quota')
  },
  async 'moves/start'(hands) {
    await hands.open('Moves', 'Moves of replicas')
    await hands.enter('Move a partition')
    await hands.keys.type('orders')
    await hands.fill('Partition', '2')
    await hands.fill('Replicas', '4, 1, 2')
    await hands.keys.press('Enter')
    await hands.said('Partition 2 of orders is on its way')
    await hands.hasFocus('Move a partition')
  },
  async 'moves/cancel'(hands) {
    await hands.enter('Cancel the move of orders, partition 2')
    await hands.enter('Cancel the move')
    await hands.said('stays where it was')
    await hands.hasFocus('Move a partition')
  }
}

/** What changes nothing in the cluster. */
export const VIEWS = {
  async 'skip what is on every page'(hands) {
    await hands.keys.press('Tab')
    await hands.hasFocus('Skip to the page')
    await hands.keys.press('Enter')
    await hands.page.waitForFunction(() => document.activeElement.matches('main'))
  },
  async 'choose the colours'(hands) {
    await hands.choose('Colours', 'Dark')
    await hands.page.waitForFunction(() => document.documentElement.dataset.theme === 'dark')
    await hands.keys.press('Home')
    await hands.page.waitForFunction(() => document.documentElement.dataset.theme === '')
  },
  async 'search, filter and turn pages'(hands) {
    await hands.open('Topics')
    await hands.fill('Search topics', 'topic-00')
    await hands.listed('100 topics')
    await hands.hasFocus('Search topics')
    await hands.type('topic-0')
    await hands.listed('1,000 topics')
    await hands.enter('Next page')
    await hands.shown('Page 2')
    await hands.hasFocus('Next page')
    for (let page = 3; page <= 20; page++) {
      await hands.keys.press('Enter')
      await hands.shown(`Page ${page}`)
    }
    // There is no next page.
    await hands.hasFocus('First page')
    await hands.fill('Search topics', '')
    await hands.tabTo('Only those with problems')
    await hands.keys.press('Space')
    await hands.listed('1 topic')
    await hands.hasFocus('Only those with problems')
  },
  async 'read records'(hands) {
    await hands.enter('ill')
    await hands.open('Topics')
    await hands.fill('Search topics', 'orders')
    await hands.listed('1 topic')
    await hands.enter('orders')
    await hands.hasFocus('Topics / orders')
    await hands.enter('Records')
    await hands.fill('Partition', '0')
    await hands.choose('From', 'an offset')
    await hands.fill('Offset', '5')
    await hands.choose('Show', 'hex')
    await hands.enter('Read')
    await hands.shown('order-5')
    await hands.hasFocus('Read')
    await hands.enter('Next records')
    await hands.shown('order-55')
    await hands.keys.press('Alt+ArrowLeft')
    await hands.shown('order-5')
    await hands.tabTo('Records')
    // The link to this part has the same name as its table.
    await hands.tabTo('Records')
    await hands.keys.press('Tab')
    await hands.keys.press('Enter')
    await hands.shown('000000  ')
    await hands.keys.press('Space')
    await hands.page.locator('.below').waitFor({ state: 'detached' })
  },
  async 'see the rest of a long table'(hands) {
    await hands.open('Groups')
    await hands.fill('Search groups', 'wide')
    await hands.listed('1 group')
    await hands.enter('wide')
    await hands.hasFocus('Groups / wide')
    await hands.enter('Show more')
    await hands.shown('250 of 450 partitions')
    await hands.keys.press('Enter')
    // All is shown, and the button has gone.
    await hands.page.locator('.pager').waitFor({ state: 'detached' })
    await hands.page.waitForFunction(() => document.activeElement.closest('tr') !== null)
  },
  async 'open the menu of a narrow screen'(hands) {
    const size = hands.page.viewportSize()
    await hands.page.setViewportSize({ ...size, width: 390 })
    await hands.enter('Menu')
    await hands.open('Quorum')
    await hands.page.getByRole('button', { name: 'Menu', expanded: false }).waitFor()
    await hands.page.setViewportSize(size)
  },
  async 'search settings'(hands) {
    await hands.open('Settings', 'Settings of nodes')
    await hands.enter('Node 1')
    await hands.fill('Search settings', 'cleaner')
    await hands.listed('1 setting')
    await hands.enter('log.cleaner.threads')
    await hands.shown('Threads that compact logs')
    await hands.tabTo('Only what is set', 'Shift+Tab')
    await hands.keys.press('Space')
    await hands.shown('No setting is like that')
  }
}
