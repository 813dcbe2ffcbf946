// `npm run interop:java [-- part of a name]`: Kafka's own programs on the JVM against our cluster of three brokers: verifiable and console
// clients in both group protocols, the tools for groups and transactions, a Kafka Streams program. Ends with one line of counts.
// Without a name it also runs the tests beside this file: tools that move voters and directories, a real broker that takes our place.
// `--programs-only` leaves those out.
import { ensureBuild, ensureDependencies } from '../../../src-main/setup/steps.mjs'
import { startBrokerProcesses } from '../../helpers/clusters/broker-processes.mjs'
import { kafkaToolsMissing } from '../../helpers/clients/kafka-jars.mjs'

const say = text => process.stdout.write(`${text}\n`)
const chosen = process.argv.slice(2).filter(word => word !== '--programs-only')
const missing = kafkaToolsMissing()
if (missing !== undefined) {
  say(`did not run: ${missing}`)
  process.exit(1)
}
ensureDependencies(say)
ensureBuild(say)
const { runChecks } = await import('./checks.mjs')
const { groupProperties } = await import('./properties.mjs')
const { runVitest } = await import('../../setup/suites.mjs')
const { countsOf } = await import('../../setup/outcomes.mjs')
const counts = []
const cluster = await startBrokerProcesses({ properties: groupProperties })
try {
  const isChosen = check => chosen.length === 0 || chosen.some(word => check.name.includes(word))
  counts.push(await runChecks(cluster.bootstrap, isChosen, say))
} finally {
  await cluster.stop()
}
if (process.argv.length === 2) counts.push(countsOf(await runVitest('java', 'inherit', {})))
const sum = key => counts.reduce((total, count) => total + count[key], 0)
say(`${sum('passed')} passed, ${sum('failed')} failed, ${sum('skipped')} skipped`)
process.exitCode = sum('failed') === 0 ? 0 : 1
