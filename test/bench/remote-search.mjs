// Follows an order through a cluster behind a slow link, in the UI and through MCP. A row fails unless it finds every record of the order.
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { startProgram } from '../helpers/benchmarks/cluster.mjs'
import { importHelper } from '../helpers/project/build-tool.mjs'
import { failedTopic, minuteMs, startFilledCluster } from './remote-search-cluster.mjs'
import { openSlowLink } from './slow-link.mjs'
import { openBrowser, withPage } from './ui/browser.mjs'

export const caption =
  'searches 291 topics with 950 MB for an order’s id, over a link with 50 ms and 50 Mbit/s. Three topics hold 95% of the data, and one is denied. *MB* is the download.'
export const parts = { ui: searchInUi, mcp: searchThroughMcp }

const connectionName = 'remote'
const searchTimeoutMs = 240_000

export async function prepare(run) {
  const { bootstrap, orders } = await startFilledCluster(run)
  const { link, mappings } = await openSlowLink(run, bootstrap, { megabitsPerSecond: 50 })
  // MCP finds the saved connection in the default data directory.
  const home = mkdtempSync(join(run.scratch, 'home-'))
  const app = await startProgram('open', [bootstrap, '--data', join(home, 'brokerbench'), '--ui-port', '0'])
  run.defer(app.stop)
  const { connectWorkbench } = await importHelper(run, 'app/workbench-call.ts')
  const calls = await connectWorkbench(app.workbench)
  const { id } = await calls.call('connections.add', {
    name: connectionName,
    bootstrap: bootstrap.split(','),
    route: { mappings },
  })
  await calls.close()
  return { app, home, link, orders, connection: id }
}

/** Returns a function that gives the time and the download since this call. */
function startMeter(link) {
  const [startMs, startBytes] = [performance.now(), link.down.bytes]
  return () => ({ s: (performance.now() - startMs) / 1_000, MB: (link.down.bytes - startBytes) / 1e6 })
}

function checkFound(label, expectedTopics, foundTopics) {
  const missing = expectedTopics.filter(topic => !foundTopics.includes(topic))
  if (missing.length > 0) throw new Error(`${label}: the matches in ${missing.join(', ')} are missing`)
}

async function searchInUi(run, { app, link, orders, connection }) {
  const browser = await openBrowser()
  run.defer(() => browser.close())
  const table = {}
  const navigate = (page, route) => page.evaluate(hash => void (location.hash = hash), `#/${connection}/${route}`)

  /** Adds the row, and returns the figures of the first match. */
  async function measure(page, label, expectedTopics, start) {
    const status = page.getByRole('group', { name: 'Search progress' })
    const cells = page.getByRole('grid', { name: 'Messages' }).getByRole('gridcell')
    const hasStarted = status.getByRole('progressbar').waitFor()
    const readMeter = startMeter(link)
    await Promise.all([hasStarted, start()])
    // Locators poll only twice a second.
    const waitFor = condition => page.waitForFunction(condition, null, { polling: 50, timeout: searchTimeoutMs })
    await waitFor(() => document.querySelector('[role=grid][aria-label=Messages] [role=gridcell]') !== null)
    const firstMatch = readMeter()
    await waitFor(() => document.querySelector('[aria-label="Search progress"] [role=progressbar]') === null)
    table[label] = readMeter()
    checkFound(label, expectedTopics, await cells.allTextContents())
    return firstMatch
  }

  /** Each search has a new window, and so an empty cache. */
  const withConnectedPage = work =>
    withPage(browser, app.workbench, async page => {
      await page.waitForFunction(() => location.hash.startsWith('#/'))
      await navigate(page, 'topics')
      await page.getByRole('grid', { name: 'Topics' }).getByText('clicks', { exact: true }).waitFor()
      await work(page)
    })

  for (const { id, age, topics } of orders)
    await withConnectedPage(async page => {
      const start = () => navigate(page, `messages/all/query/${id}`)
      table[`first match of an order from ${age} ago`] = await measure(
        page,
        `all matches of an order from ${age} ago`,
        topics,
        start,
      )
      if (age !== '3 hours') return
      const field = page.getByRole('main').getByRole('combobox').filter({ visible: true }).first()
      await field.fill(`${id} status:FAILED`)
      await measure(page, 'a finished search, refined with `status:FAILED`', [failedTopic], () => field.press('Enter'))
    })
  const { id, timeMs, topics } = orders.at(-1)
  const route = `messages/all/start/between/from/${timeMs - 3 * minuteMs}/until/${timeMs + 3 * minuteMs}/query/${id}`
  await withConnectedPage(page =>
    measure(page, 'all matches in a six-minute range 2 days ago', topics, () => navigate(page, route)),
  )
  return table
}

async function searchThroughMcp(run, { home, link, orders }) {
  const client = new Client({ name: 'benchmark', version: '1' })
  const args = [join(run.checkout, 'out', 'main', 'kafka-commands.js'), 'mcp', '-c', connectionName]
  await client.connect(new StdioClientTransport({ command: process.execPath, args, env: { XDG_DATA_HOME: home } }))
  run.defer(() => client.close())
  const table = {}
  for (const { id, age, topics } of orders) {
    const label = `MCP, an order from ${age} ago`
    const readMeter = startMeter(link)
    const request = { name: 'read_records', arguments: { topicPattern: '.*', query: id } }
    const { content } = await client.callTool(request, { timeout: searchTimeoutMs })
    table[label] = readMeter()
    // The denied topic makes the result an error, which still has the records of the others.
    if (!content[0].text.startsWith('{')) throw new Error(content[0].text)
    checkFound(
      label,
      topics,
      JSON.parse(content[0].text).records.map(it => it.topic),
    )
  }
  return table
}
