// The first page of records after the app has started, when nothing is loaded, compiled or connected yet.
import { openPage, shownAfter } from './browser.mjs'
import { startMeasured } from './clusters.mjs'
import { keyOf, keyShown } from './records.mjs'

const [starts, count, withinMs] = [3, 20_000, 300]

export async function measureFirstPage(browser, figures, load) {
  figures.heading('just after the start')
  const times = []
  for (let turn = 0; turn < starts; turn += 1) {
    const app = await startMeasured(false)
    try {
      await load('records', app.bootstrap, 'first', count)
      const page = await openPage(browser, app.workbench)
      const shown = { from: 'click', condition: keyShown, argument: keyOf(count - 1) }
      const item = page.getByRole('tree').getByText('first', { exact: true })
      await item.waitFor()
      times.push(await shownAfter(page, shown, () => item.click()))
      await page.context().close()
    } finally {
      await app.stop()
    }
  }
  figures.times('first page of a topic, clicked as soon as it is listed', times, withinMs)
}
