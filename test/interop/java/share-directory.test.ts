import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startBroker } from '../../../broker-core/broker/cluster/broker.ts'
import { brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { parseMetaProperties } from '../../../broker-core/broker/storage/directory/meta-properties.ts'
import { apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { brokerProperties, play } from '../../helpers/checks/share-scenarios/play.ts'
import { rowOf, stepsOf } from '../../helpers/checks/share-scenarios/table.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`share-directory: ${missing}; no share group moves between it and us\n`)

/** The start script puts the controller on a port that is higher by this number. */
const controllerOffset = 100

/** Each turn ends with records that are accepted, rejected, released and held. Being held is not stored, nor that delivery. */
const turns = [
  `given share.delivery.count.limit=10
   write 10
   a fetch                                                -> p0 got 0..9#1 in 0..9
   a ack p0=0..1:accept,2..3:release,4:accept,5:reject    -> p0 NONE
   a fetch                                                -> p0 got 2..3#2 in 0..9
   a ack p0=2..3:release,6:release                        -> p0 NONE
   lag                                                    -> 6`,
  `found
   lag                                                    -> 6
   a polls                                                -> p0 got 2..3#3 6#2 7..9#1 in 0..9
   write 2
   a fetch                                                -> p0 got 10..11#1 in 10..11
   a ack p0=2:accept,3:release,7:reject,8:release,10:accept -> p0 NONE
   lag                                                    -> 5`,
  `found
   lag                                                    -> 5
   a polls                                                -> p0 got 3#4 6#2 8#2 9#1 11#1 in 0..11
   a ack p0=3:accept,6:accept,8..9:accept,11:accept       -> p0 NONE
   lag                                                    -> 0`,
]

async function startOurs(folder: string, port: number) {
  const data = join(folder, 'node-1', 'data')
  const properties = {
    ...brokerProperties,
    'node.id': '1',
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + controllerOffset}`,
    'controller.quorum.voters': `1@127.0.0.1:${port + controllerOffset}`,
    'log.dirs': data,
    'offsets.topic.replication.factor': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'share.coordinator.state.topic.min.isr': '1',
  }
  const config = brokerConfig(new Map(Object.entries(properties)), () => undefined)
  const broker = await startBroker(config, steadyEnv({ write: () => undefined }))
  await broker.ready
  const { clusterId } = parseMetaProperties(readFileSync(join(data, 'meta.properties'), 'utf8'))
  writeFileSync(join(folder, 'cluster-id'), clusterId ?? '')
  return () => broker.kill()
}

async function startKafka(folder: string, port: number) {
  const kafka = await startApacheKafka(1, {
    folder,
    port,
    overrides: Object.entries(brokerProperties).map(setting => setting.join('=')),
  })
  const pid = Number(readFileSync(join(folder, 'node-1', 'pid'), 'utf8'))
  return async () => {
    process.kill(pid, 'SIGKILL')
    kafka.close()
    // A process that counts as ended may hold its sockets a little longer.
    for (const one of [port, port + controllerOffset]) await expect.poll(() => isListening(one)).toBe(false)
  }
}

async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1')
  const [connected] = await Promise.allSettled([once(socket, 'connect')])
  socket.destroy()
  return connected.status === 'fulfilled'
}

it.skipIf(missing !== undefined).each([
  ['from us to Apache Kafka and back', [startOurs, startKafka, startOurs]],
  ['from Apache Kafka to us and back', [startKafka, startOurs, startKafka]],
])('SH-05, SH-20: a share group with records in flight moves %s', async (_, starts) => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-share-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const port = await freePortRun(controllerOffset + 1)
  for (const [turn, start] of starts.entries()) {
    const steps = stepsOf(turns[turn] ?? '')
    // A member that disconnects releases its records, so the broker has to end first.
    const beforeLeaving = await start(folder, port)
    const answers = await play({ steps }, { port, name: 'jobs', idleMs: 100, expected: step => step.ofKafka, beforeLeaving })
    expect([...answers].map(([step, answer]) => rowOf(step, answer))).toEqual(steps.map(step => rowOf(step, step.ofKafka)))
  }
})
