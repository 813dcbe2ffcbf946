// The app on a company's cluster, which is simulated. The table has the worst figure of each kind; the others are printed.
import { setTimeout as wait } from 'node:timers/promises'
import { connection, withSession } from './scale/session.mjs'
import { shownAfter } from './ui/browser.mjs'

export const caption = 'simulates 10,000 topics, 100,000 partitions and 15,000 groups, at 50 ms and 10 Mbit/s.'
export const parts = { large, small }

const minuteMs = 60_000
const lagTimeoutMs = 15 * minuteMs
/** 20 topics and 30 groups. */
const smallScale = 0.002

const say = text => process.stdout.write(`${text}\n`)
const format = value => value.toLocaleString('en-US', { maximumSignificantDigits: 3 })
const secondsSince = startMs => (Date.now() - startMs) / 1_000

function large(run) {
  const { scale = 1, minutes = 30, conditions } = run.options
  const args = ['--scale', String(scale), ...(conditions === undefined ? [] : ['--conditions', conditions])]
  return withSession(run, args, async session => {
    const [earlyVisit, lateVisit] = session.company.visits
    if (lateVisit === undefined) throw new Error('The cluster is too small. Use a larger --scale.')
    const namesSeconds = await waitForTopicNames(session)
    const [earlySeconds, lags] = await Promise.all([visit(session, earlyVisit, 'at once'), waitForLags(run, session)])
    const lateSeconds = await visit(session, lateVisit, 'later')
    const idle = await measureIdle(session, minutes)
    const blockMs = await findLongestBlock(session, lags.calls)
    if (lags.wrong.length > 0) throw new Error(`${lags.wrong.length} lags are wrong: ${lags.wrong.slice(0, 5).join('; ')}`)
    return {
      'topic names, s': namesSeconds,
      'first page, s': Math.max(earlySeconds, lateSeconds),
      'every lag, s': lags.seconds,
      'longest block, ms': blockMs,
      'Overview, % CPU': idle.appPercent + idle.pagePercent,
      '… kB/s': idle.receivedKb + idle.sentKb,
      '… MB': idle.peakMb,
    }
  })
}

/** The cluster is nearby, so that the link does not limit the polls. */
function small(run) {
  const minutes = Math.min(1, run.options.minutes ?? 1)
  return withSession(run, ['--scale', String(smallScale), '--nearby'], async session => {
    await waitForTopicNames(session)
    // The first polls also fill the caches.
    await wait((minutes * minuteMs) / 2)
    const idle = await measureIdle(session, minutes)
    return { '30 groups, polls/s': idle.polls, '… requests/s': idle.requests, '… their kB/s': idle.receivedKb + idle.sentKb }
  })
}

async function waitForTopicNames({ page, startedAtMs }) {
  // The sidebar folds so many names by their prefixes, as in `billing.*: 40 topics`.
  const hasTopicName = () =>
    /[a-z]\.[a-z]+\.|KSTREAM|\*: [\d,]+ topics/.test(document.querySelector('[role=tree]')?.textContent ?? '')
  await page.waitForFunction(hasTopicName, undefined, { timeout: 2 * minuteMs })
  const seconds = secondsSince(startedAtMs)
  say(`topic names after ${format(seconds)} s`)
  return seconds
}

/** Opens a topic and a group, and returns to the Overview. The result is the longer wait, in seconds. */
async function visit({ page }, { topic, group, lag }, when) {
  const navigate = route => page.evaluate(hash => void (location.hash = hash), `#/${connection}/${route}`)
  const open = async (route, condition, argument) =>
    (await shownAfter(page, { from: 'hashchange', condition, argument }, () => navigate(route))) / 1_000
  const hasRecords = () =>
    [...document.querySelectorAll('[role=grid][aria-label=Messages] [role=gridcell]')].some(
      cell => cell.textContent.startsWith('key-') && cell.checkVisibility(),
    )
  const hasTexts = texts =>
    [...document.querySelectorAll('[role=tabpanel]:not([hidden])')].some(panel =>
      texts.every(text => panel.textContent.includes(text)),
    )
  const topicSeconds = await open(`topic/${topic}/messages`, hasRecords)
  const groupSeconds = await open(`group/${group}`, hasTexts, [group, lag.toLocaleString('en-US')])
  await navigate('overview')
  say(`first page ${when}: topic ${format(topicSeconds)} s, group ${format(groupSeconds)} s`)
  return Math.max(topicSeconds, groupSeconds)
}

/** Reads the list of groups only now and then, because the whole list is work for the app too. */
async function waitForLags(run, { app, company, startedAtMs }) {
  const calls = []
  while (Date.now() - startedAtMs < lagTimeoutMs) {
    await wait(run.scale(10_000, 1_000))
    const fromMs = Date.now()
    const { groups } = await app.listGroups().catch(error => {
      say(`the list of groups failed: ${error.message}`)
      return { groups: [] }
    })
    calls.push({ fromMs, toMs: Date.now() })
    const seconds = secondsSince(startedAtMs)
    const reported = groups.map(({ group, lag }) => [group, lag])
    const { total, unknown, wrong } = await company.call('checkLags', reported)
    say(`after ${format(seconds)} s, ${total - unknown} of ${total} lags are known`)
    if (unknown > 0) continue
    say(`${wrong.length} of them contradict the model`)
    return { seconds, wrong, calls }
  }
  throw new Error(`Some lags are still unknown after ${lagTimeoutMs / minuteMs} minutes`)
}

/** Prints a line every minute, and returns the averages. */
async function measureIdle(session, minutes) {
  const samples = [await takeSample(session)]
  for (let minute = 1; minute < minutes + 1; minute++) {
    await wait(Math.max(0, samples[0].atMs + Math.min(minute, minutes) * minuteMs - Date.now()))
    samples.push(await takeSample(session))
    say(`minute ${Math.min(minute, minutes)}: ${formatInterval(samples.at(-2), samples.at(-1))}`)
  }
  const last = samples.at(-1)
  if (last.failures.length > 0) throw new Error(`The simulated cluster failed: ${last.failures[0]}`)
  say(`on average: ${formatApis(samples[0], last)}`)
  return { ...computeRates(samples[0], last), peakMb: Math.max(...samples.slice(1).map(sample => sample.appMb)) }
}

async function takeSample({ company, app, renderer }) {
  return {
    ...(await company.call('readCounters')),
    atMs: Date.now(),
    appSeconds: app.cpuSeconds(),
    pageSeconds: renderer.cpuSeconds(),
    appMb: app.residentMb(),
    pageMb: renderer.residentMb(),
  }
}

function computeRates(from, to) {
  const perSecond = counter => ((to[counter] - from[counter]) * 1_000) / (to.atMs - from.atMs)
  return {
    appPercent: 100 * perSecond('appSeconds'),
    pagePercent: 100 * perSecond('pageSeconds'),
    receivedKb: perSecond('receivedBytes') / 1_000,
    sentKb: perSecond('sentBytes') / 1_000,
    requests: perSecond('requests'),
    polls: perSecond('polls'),
  }
}

function formatInterval(from, to) {
  const { appPercent, pagePercent, receivedKb, sentKb, requests } = computeRates(from, to)
  return [
    `app ${format(appPercent)}% CPU, ${format(to.appMb)} MB`,
    `page ${format(pagePercent)}% CPU, ${format(to.pageMb)} MB`,
    `${format(receivedKb)} kB/s received, ${format(sentKb)} sent, ${format(requests)} requests/s`,
  ].join('; ')
}

function formatApis(from, to) {
  const countBytes = traffic => (traffic === undefined ? 0 : traffic.requestBytes + traffic.responseBytes)
  return Object.keys(to.byApi)
    .map(api => [api, (countBytes(to.byApi[api]) - countBytes(from.byApi[api])) / (to.atMs - from.atMs)])
    .filter(([, rate]) => rate > 0)
    .map(([api, rate]) => `${api} ${format(rate)} kB/s`)
    .join(', ')
}

/** Blocks under 50 ms are not recorded. */
async function findLongestBlock({ app, page, startedAtMs }, listCalls) {
  const describe = ({ atMs, durationMs }) => {
    const isDuringList = listCalls.some(({ fromMs, toMs }) => atMs < toMs && atMs + durationMs > fromMs)
    const note = isDuringList ? " (during the benchmark's list of groups)" : ''
    return `${format(durationMs)} ms at ${format((atMs - startedAtMs) / 1_000)} s${note}`
  }
  const sides = { 'main process': app.readBlocks(), page: await page.evaluate(() => globalThis.benchBlocks) }
  const longest = Object.entries(sides).map(([side, all]) => {
    const blocks = all.filter(block => block.atMs + block.durationMs > startedAtMs).sort((a, b) => b.durationMs - a.durationMs)
    say(`longest blocks of the ${side}: ${blocks.slice(0, 5).map(describe).join(', ') || 'none'}`)
    return blocks[0]?.durationMs ?? 0
  })
  return Math.max(...longest)
}
