// `npm run bench:traffic -- DIR`: what the facts about clients cost, beside the built checkout of another release in DIR, and what an
// open Wire page costs. All clusters run at once and take turns, so that a change in the machine's speed affects them alike.
import { resolve } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { ensureBuild, ensureDependencies } from '../../src-main/setup/steps.mjs'
import { cpuSeconds, findLoad, startOurs } from './cluster.mjs'
import { createTopic, deleteTopic, measureConsume, measureProduce, runLoad } from './measure.mjs'
import { openBrowser, openPage } from './window/browser.mjs'
import { goTo } from './window/records.mjs'

const [turns, records, requests] = [7, 300_000, 150_000]
const say = text => process.stdout.write(`${text}\n`)
const [folder] = process.argv.slice(2)
if (folder === undefined) throw new Error('name the folder of a built checkout of the release to compare with')
ensureDependencies(say)
ensureBuild(say)
const load = findLoad()
if (load === undefined) process.exit(1)

const options = ['--port', '0', '--ui-port', '0', '--override', 'log.segment.delete.delay.ms=0']
const other = await startOurs(undefined, options, { hasWorkbench: true, checkout: resolve(folder) })
const ours = await startOurs(undefined, options, { hasWorkbench: true })
const browser = await openBrowser()
try {
  await compare('facts', ['other release', async () => other], ['this one', async () => ours])
  if (!process.argv.includes('--no-wire')) await compareWire()
} finally {
  await Promise.all([browser.close(), other.stop(), ours.stop()])
}

async function compareWire() {
  const page = await openPage(browser, ours.workbench)
  const showing = address => async () => {
    await goTo(page, address)
    // A page that is left stops its streams a little later.
    await page.reload()
    await page.getByRole('tabpanel').first().waitFor()
    await page.waitForTimeout(1_500)
    return ours
  }
  await compare('wire', ['Trace open', showing('trace')], ['Wire open', showing('wire')])
}

/** Each side is a name, and a function that prepares its turn and returns its cluster. The first turn only warms up. */
async function compare(title, ...sides) {
  const figures = sides.map(() => [])
  for (let turn = 0; turn <= turns; turn += 1) {
    for (const side of turn % 2 === 0 ? [0, 1] : [1, 0]) {
      const measured = await measure(await sides[side][1](), `${title}-${side}-${turn}`)
      if (turn > 0) figures[side].push(measured)
    }
  }
  say(`\n${`${title}, medians of ${turns}`.padEnd(48)}${sides.map(([name]) => name.padStart(16)).join('')}   ratio (least, most)`)
  for (const name of Object.keys(figures[0][0])) {
    const [before, after] = figures.map(all => all.map(it => it[name]))
    const ratios = after.map((value, turn) => value / before[turn]).sort((a, b) => a - b)
    const values = [before, after].map(all => median(all).toFixed(1).padStart(16)).join('')
    say(`${name.padEnd(48)}${values}   ${median(ratios).toFixed(3)} (${ratios[0].toFixed(2)}, ${ratios.at(-1).toFixed(2)})`)
  }
}

async function measure(cluster, topic) {
  await createTopic(cluster, topic)
  // The topic of the turn before is still being removed.
  await wait(700)
  const produced = measureProduce(load, cluster, topic, records)
  const consumed = measureConsume(load, cluster, topic, records)
  const before = cpuSeconds(cluster.processIds)
  const small = runLoad(load, [
    'produce',
    cluster.bootstrap,
    topic,
    requests,
    100,
    'acks=1',
    'batch.num.messages=1',
    'linger.ms=0',
  ])
  const cpuUs = (cpuSeconds(cluster.processIds) - before) * 1e6
  await deleteTopic(cluster, topic)
  return {
    'produce 1 KiB, acks=all, records/s': produced.recordsPerSecond,
    'the same, processor time of a record, µs': produced.cpuSecondsPerMillion,
    'consume, records/s': consumed.recordsPerSecond,
    'one record in a request, requests/s': small.records_s,
    'the same, processor time of a request, µs': cpuUs / requests,
  }
}

function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]
}
