import { expect, type Locator, type Page } from '@playwright/test'

/**
 * Uses the workbench as a person does, by the roles and names on screen, in the browser and in the desktop app. Every step waits until its
 * effect is visible.
 */
export interface Workbench {
  readonly page: Page
  openOverview(): Promise<void>
  createTopic(topic: string, partitions: number): Promise<void>
  openMessages(topic: string): Promise<void>
  /** On the Produce page. Resolves when the record was acknowledged. */
  produce(topic: string, record: { key: string; value: string }): Promise<void>
  startAt(
    choice: 'Newest' | 'Oldest' | 'Live' | 'At offset' | 'At time' | 'Last hour' | 'All records' | 'Refresh',
    argument?: string,
  ): Promise<void>
  /** Types into the search field of Messages and presses Enter. Resolves when the search has started. */
  search(text: string): Promise<void>
  openGroup(group: string): Promise<void>
}

/** Resolves when the tabs of the last visit are restored. The tree is there earlier. */
export async function openWorkbench(page: Page, address: string): Promise<void> {
  await page.goto(address)
  await expect(page.getByRole('tabpanel').first()).toBeVisible()
}

/** Opens a fixed entry of the sidebar, and one of its tabs. */
export async function goTo(page: Page, entry: string, tab?: string): Promise<void> {
  await page.getByRole('treeitem', { name: entry, exact: true }).click()
  if (tab !== undefined) await page.getByRole('tablist', { name: entry }).getByRole('tab', { name: tab }).click()
}

export function workbench(page: Page): Workbench {
  const tree = page.getByRole('tree')
  return {
    page,
    async openOverview() {
      await tree.getByText('Overview', { exact: true }).first().click()
      await expect(brokerRows(page)).toHaveCount(3)
    },
    async createTopic(topic, partitions) {
      await tree.getByText('Topics', { exact: true }).first().click()
      await page.getByRole('button', { name: 'Create topic' }).first().click()
      const dialog = page.getByRole('dialog', { name: 'Create topic' })
      await dialog.getByRole('textbox', { name: 'Topic name' }).fill(topic)
      await dialog.getByLabel('Partitions').fill(String(partitions))
      await dialog.getByRole('button', { name: 'Create topic' }).click()
      await expect(dialog).toBeHidden()
    },
    async openMessages(topic) {
      await tree.getByText(topic, { exact: true }).first().click()
      await page.getByRole('tab', { name: 'Messages' }).click()
      await expect(messagesTable(page)).toBeVisible()
    },
    async produce(topic, record) {
      await tree.getByText(topic, { exact: true }).first().click()
      await page.getByRole('main').getByRole('button', { name: 'Produce' }).first().click()
      // The form may begin as a copy of the newest record.
      await page.getByRole('button', { name: 'Clear', exact: true }).click()
      await page.getByRole('textbox', { name: 'Key' }).fill(record.key)
      await page.getByRole('group', { name: 'Value of the record' }).locator('.view-lines').click()
      await page.keyboard.insertText(record.value)
      await page.getByRole('button', { name: /^Send (record|anyway)$/ }).click()
      await expect(
        page
          .getByText(/offset \d+/i)
          .filter({ visible: true })
          .first(),
      ).toBeVisible()
    },
    async startAt(choice, argument) {
      if (choice === 'Live' || choice === 'Refresh')
        return await page
          .getByRole('group', { name: 'Reading options' })
          .getByRole('button', { name: choice, exact: true })
          .click()
      await positionButton(page).click()
      const menu = page.getByRole('dialog', { name: 'Start at' })
      if (choice === 'At time' || choice === 'At offset') {
        const box = menu.getByRole('textbox', { name: choice === 'At time' ? 'From' : 'Offset' })
        // Without an argument, the menu stays open.
        if (argument === undefined) return await box.focus()
        await box.fill(argument)
        await box.press('Enter')
      } else await menu.getByRole('button', { name: choice }).click()
      await expect(menu).toBeHidden()
    },
    async search(text) {
      await queryInput(page).fill(text)
      await queryInput(page).press('Enter')
      await expect(searchProgress(page)).toBeVisible()
    },
    async openGroup(group) {
      await tree.getByText('Groups', { exact: true }).first().click()
      await page.getByRole('row').filter({ hasText: group }).first().dblclick()
      await expect(page.getByRole('region', { name: 'Lag' })).toBeVisible()
    },
  }
}

/** The brokers on the overview, as cards or in a list. */
export const brokerRows = (page: Page): Locator =>
  page
    .getByRole('list', { name: 'Brokers' })
    .getByRole('listitem')
    .or(page.getByRole('table', { name: 'Brokers' }).getByRole('row'))
    .filter({ hasText: /127\.0\.0\.1/ })
export const messagesTable = (page: Page): Locator => page.getByRole('grid', { name: 'Messages' })
export const positionButton = (page: Page): Locator => page.getByRole('button', { name: /^Start at/ })
export const searchField = (page: Page): Locator => page.getByRole('search', { name: 'Search this topic' })
export const queryInput = (page: Page): Locator => searchField(page).getByRole('combobox')
export const searchProgress = (page: Page): Locator => page.getByRole('group', { name: 'Search progress' })
export const recordRows = (page: Page): Locator => messagesTable(page).getByRole('row').and(page.locator(':not([data-divider])'))
export const inspector = (page: Page): Locator => page.getByRole('region', { name: 'Inspector' })

/**
 * Expects that a list need not be scrolled sideways and none of its texts is cut off in a window of 1,280 pixels. Ten of them are for a scroll
 * bar, which headless browsers do not draw.
 */
export async function expectNothingCut(page: Page, list: Locator): Promise<void> {
  const before = page.viewportSize()
  await page.setViewportSize({ width: 1_270, height: 800 })
  // The columns get their new widths a moment after the window.
  await expect(async () => {
    expect(await list.evaluate(element => element.scrollWidth - element.clientWidth)).toBe(0)
    const texts = list.locator('[data-column], [role=columnheader] span')
    const cut = await texts.evaluateAll(all =>
      all.filter(it => it.scrollWidth > it.clientWidth && it.clientWidth > 0).map(it => it.textContent),
    )
    expect(cut).toEqual([])
  }).toPass({ timeout: 45_000 })
  if (before !== null) await page.setViewportSize(before)
}

/** The text that an action copies. It arrives in the clipboard a moment later. */
export async function copiedText(page: Page, action: () => Promise<void>): Promise<string> {
  await page.evaluate(() => navigator.clipboard.writeText(''))
  await action()
  const read = () => page.evaluate(() => navigator.clipboard.readText())
  await expect.poll(read).not.toBe('')
  return await read()
}

/** Collects toasts from now on, because they disappear automatically. */
export async function messagesInCorner(page: Page): Promise<() => Promise<string>> {
  const kept = await page.evaluateHandle(() => {
    const texts: string[] = []
    new MutationObserver(changes => {
      for (const { addedNodes } of changes) for (const node of addedNodes) texts.push(node.textContent ?? '')
    }).observe(document.querySelector('#root > div > [aria-live]') as Element, { childList: true })
    return texts
  })
  return () => kept.evaluate(texts => texts.join('\n'))
}

/** Types into the search field of a list that was just opened. */
export const typeToFind = (page: Page, text: string): Promise<void> => page.locator('input:focus').fill(text)

/** Opens one of the inspector's views that have no permanent tab. */
export async function showStorage(page: Page, view: 'Batch' | 'Disk'): Promise<void> {
  await inspector(page).getByRole('button', { name: 'More views and options' }).click()
  await page.getByRole('menuitem', { name: view }).click()
}

export const showPage = (page: Page, hash: string): Promise<void> => page.evaluate(url => location.assign(url), hash)
export const openTabs = (page: Page): Locator => page.getByRole('navigation', { name: 'Open tabs' }).locator('[draggable]')
/** A field of Settings whose unsubmitted text is written to disk, and one of Kafka Connect whose text is not. */
export const savedDraft = (page: Page): Locator => page.getByRole('textbox', { name: /folder/i })
export const memoryDraft = (page: Page): Locator => page.getByPlaceholder(':8083')

export async function chooseInTabMenu(page: Page, tab: string, item: string): Promise<void> {
  await openTabs(page).filter({ hasText: tab }).click({ button: 'right' })
  await page.getByRole('menuitem', { name: item }).click()
}

export const runProgress = (page: Page): Locator => page.getByRole('region', { name: 'Progress' })

/** Starts producing records for longer than any test takes. Resolves when some have been acknowledged. */
export async function startSlowRun(page: Page, topic: string): Promise<void> {
  await showPage(page, `#/local/produce/${topic}`)
  await page.getByRole('tab', { name: 'Many records' }).click()
  await page.getByRole('textbox', { name: /^(Records|Count|Number of records)$/ }).fill('1000000')
  await page.getByRole('textbox', { name: 'Per second' }).fill('200')
  await page.getByRole('button', { name: /^Send (records|anyway)/ }).click()
  await expect(runProgress(page)).toContainText(/[1-9][\d,]* of 1,000,000/)
}

/** The groups of a young shop are still appearing, which makes its review stale. It is then confirmed again. */
export async function confirmShopDeletion(page: Page): Promise<void> {
  const dialog = page.getByRole('dialog', { name: 'Stop and delete the sample shop?' })
  const confirm = dialog.getByRole('button', { name: 'Stop and delete the shop' })
  await confirm.click()
  await expect(async () => {
    if (await dialog.getByText('Something changed while you were reviewing').isVisible()) await confirm.click({ timeout: 1_000 })
    await expect(dialog).toBeHidden({ timeout: 1_000 })
  }).toPass({ timeout: 90_000 })
}
