// A topic with millions of records in the UI: the newest ones, seeks into the middle, and scans.
import { median, repeat } from '../helpers/benchmarks/measure.mjs'
import { fillOrders, formatOrderId, formats } from './orders.mjs'
import { choosePosition, isKeyShown, largeTopic, openPositions, prepareApp, startAt } from './ui/app.mjs'
import { shownAfter } from './ui/browser.mjs'

const tabsSavedWithinMs = 1_500

export const caption = 'opens a topic of 2,000,000 JSON orders in Chromium.'
export const prepare = prepareApp
export const parts = {
  seek: (run, subject) => onTopic(subject, largeTopic, page => seek(run, page, subject.records)),
  text: (_run, subject) => onTopic(subject, largeTopic, page => searchText(page, subject.records)),
  filter,
}

function onTopic({ withTopic }, topic, measure) {
  return withTopic(topic, async page => {
    const result = await measure(page)
    // With `--vs-release`, the next page may restore this tab, and would run its search again.
    await clearSearch(page)
    await page.waitForTimeout(tabsSavedWithinMs)
    return result
  })
}

const findSearchBar = page => page.getByRole('search', { name: 'Search this topic' })

async function clearSearch(page) {
  const progress = page.getByRole('group', { name: 'Search progress' })
  if (await progress.isVisible()) await page.getByRole('button', { name: 'Clear the search' }).click()
  await progress.waitFor({ state: 'detached' })
}

/** Runs in the page. */
const progressIncludes = words =>
  document.querySelector('[role=group][aria-label="Search progress"]')?.textContent?.includes(words) === true

async function timeQuery(page, query) {
  await clearSearch(page)
  const box = findSearchBar(page).getByRole('combobox', { name: 'Query' })
  await box.fill(query)
  return await shownAfter(page, { from: 'keydown', condition: progressIncludes, argument: 'Done' }, () => box.press('Enter'))
}

/** Only the first search downloads the whole topic. */
async function searchText(page, { count }) {
  await startAt(page, 'Oldest')
  return { 'first search for a rare text, records/s': (count * 1_000) / (await timeQuery(page, 'needle')) }
}

async function seek(run, page, { count, findTimestamp }) {
  const rounds = run.scale(11)
  const newest = await repeat(rounds, async () => {
    await startAt(page, 'Oldest')
    await page.waitForFunction(isKeyShown, formatOrderId(0))
    await openPositions(page)
    const shown = { from: 'pointerup', condition: isKeyShown, argument: formatOrderId(count - 1) }
    return await shownAfter(page, shown, () => choosePosition(page, 'Newest'))
  })
  const box = page.getByRole('textbox', { name: 'From', exact: true })
  const byTime = await repeat(rounds, async round => {
    const index = Math.floor(count * (0.2 + (0.6 * round) / rounds))
    await openPositions(page)
    await box.fill(String(findTimestamp(index)))
    return await shownAfter(page, { from: 'keydown', condition: isKeyShown, argument: formatOrderId(index) }, () =>
      box.press('Enter'),
    )
  })
  return { 'show the newest 200 records, ms': median(newest), 'jump to a time, ms': median(byTime) }
}

async function filter(run, subject) {
  const count = run.scale(500_000)
  const figures = {}
  for (const format of formats) {
    await fillOrders(run, subject.app, format, { count, format })
    const elapsedMs = await onTopic(subject, format, async page => {
      await startAt(page, 'Oldest')
      await findSearchBar(page).getByRole('combobox').fill('js: value.total < 0')
      const search = () => page.getByRole('button', { name: 'Search', exact: true }).click()
      return await shownAfter(page, { from: 'pointerup', condition: progressIncludes, argument: 'Done' }, search)
    })
    figures[`JavaScript filter on ${format}, records/s`] = (count * 1_000) / elapsedMs
  }
  return figures
}
