// `npm run bench:proxy`: latency and throughput through `brokerbench proxy`, beside a direct connection to the same cluster. Both take
// turns, so that a change in the machine's speed affects them alike.
import { setTimeout as wait } from 'node:timers/promises'
import { ensureBuild, ensureDependencies } from '../../src-main/setup/steps.mjs'
import { cpuSeconds, findLoad, startOurs, startProxyTo } from './cluster.mjs'
import { createTopic, deleteTopic, measureConsume, measureLatency, measureProduce } from './measure.mjs'

const [turnsMax, records, latencySeconds] = [7, 200_000, 1.5]
/** No turn is begun that would end later, so that a run stays under 90 s on a slow machine too. */
const endMs = 75_000
const say = text => process.stdout.write(`${text}\n`)
ensureDependencies(say)
ensureBuild(say)
const load = findLoad()
if (load === undefined) process.exit(1)

const startMs = performance.now()
const direct = await startOurs(undefined, ['--port', '0', '--override', 'log.segment.delete.delay.ms=0'])
try {
  const proxy = await startProxyTo(direct.bootstrap)
  await compare([direct, proxy]).finally(proxy.stop)
} finally {
  await direct.stop()
}

/** The first turn only warms up. */
async function compare(sides) {
  const figures = [[], []]
  for (let turn = 0, tookMs = 0; turn < 2 || (turn <= turnsMax && performance.now() + tookMs < startMs + endMs); turn += 1) {
    const turnStartMs = performance.now()
    for (const side of turn % 2 === 0 ? [0, 1] : [1, 0]) {
      const measured = await measure(sides[side], `proxy-${side}-${turn}`, sides[1])
      if (turn > 0) figures[side].push(measured)
    }
    tookMs = performance.now() - turnStartMs
  }
  say(
    `\n${`medians of ${figures[0].length} turns`.padEnd(40)}${'direct'.padStart(12)}${'proxy'.padStart(12)}   in one turn (least, most)`,
  )
  const row = (title, name, digits, compared, target) => {
    const [before, after] = figures.map(all => all.map(it => it[name]))
    const each = after.map((value, turn) => compared(before[turn], value)).sort((a, b) => a - b)
    const values = [before, after].map(all => median(all).toFixed(digits).padStart(12)).join('')
    say(`${title.padEnd(40)}${values}   ${median(each).toFixed(3)} (${each[0].toFixed(3)}, ${each.at(-1).toFixed(3)}) ${target}`)
  }
  row('produce to acknowledgement, p50, ms', 'p50Ms', 3, (before, after) => after - before, 'ms more; target at most 0.15')
  row('produce 1 KiB, acks=all, records/s', 'produced', 0, (before, after) => after / before, 'of direct; target at least 0.7')
  row('consume 1 KiB, records/s', 'consumed', 0, (before, after) => after / before, 'of direct; target at least 0.7')
  say(`the proxy's processor time for a record written and read: ${median(figures[1].map(it => it.cpuUs)).toFixed(2)} µs`)
}

async function measure(cluster, topic, proxy) {
  await createTopic(direct, topic)
  // The topic of the turn before is still being removed.
  await wait(500)
  const before = cpuSeconds(proxy.processIds)
  const produced = measureProduce(load, cluster, topic, records).recordsPerSecond
  const consumed = measureConsume(load, cluster, topic, records).recordsPerSecond
  const cpuUs = ((cpuSeconds(proxy.processIds) - before) * 1e6) / records
  const { p50Ms } = measureLatency(load, cluster, topic, latencySeconds)
  await deleteTopic(direct, topic)
  return { p50Ms, produced, consumed, cpuUs }
}

function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]
}
