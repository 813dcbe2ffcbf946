import { expect, it } from 'vitest'
import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import type { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { batchesIn } from '../../broker-core/kafka/records/batch-iterator.ts'
import { bulk, sampleCases } from '../helpers/project/bulk.ts'
import { fetchEndOffsets, createUnannouncedProducer, writeUnannounced } from '../helpers/clients/unannounced-writes.ts'
import { transactional } from './ledger-clients.ts'
import { createMachine, runPowerCut } from './power-cut.ts'
import { onlyKafkaErrors, pause } from '../helpers/simulation/sim-clients.ts'

const at = { topic: 'ledger', partition: 0 }
type End = 'commit' | 'abort' | 'open'

/** Produces the number, and commits it as an offset. */
async function transact(producer: KafkaProducer, number: number, end: End): Promise<void> {
  producer.beginTransaction()
  await producer.send({ ...at, key: null, value: new TextEncoder().encode(String(number)) })
  await producer.sendOffsetsToTransaction([{ ...at, offset: number }], { groupId: 'g' })
  if (end !== 'open') await (end === 'commit' ? producer.commitTransaction() : producer.abortTransaction())
}

/** Kills the only broker, and restarts it with only the first batches of these topics. */
async function restartWith({ cluster, context, powerOn }: ReturnType<typeof createMachine>, batchCounts: Record<string, number>) {
  await pause(context.env, 100)
  cluster.crash(1, 'everything')
  const disk = cluster.diskOf(1)
  for (const [topic, count] of Object.entries(batchCounts)) {
    for (const path of disk.paths().filter(name => name.includes(`/${topic}-`) && name.endsWith('.log')))
      disk.overwrite(path, Buffer.concat([...batchesIn(disk.bytesOf(path))].slice(0, count)))
  }
  await powerOn()
  await pause(context.env, 500)
}

// Each transaction has two batches in a partition. The coordinator has Empty, and then Ongoing twice, Prepare and Complete for each.
const all = Infinity
const losses: readonly (readonly [
  name: string,
  ends: End[],
  partition: number,
  coordinator: number,
  outcome: string,
  visible: number[],
])[] = [
  ['a commit marker and a later abort', ['abort', 'commit', 'abort'], 3, all, 'committed', [1]],
  ['an abort marker and a later commit', ['commit', 'abort', 'commit'], 3, all, 'aborted', [0]],
  ['a commit marker while the next transaction is open', ['commit', 'open'], 1, all, 'committed', [0]],
  ['the coordinator’s whole log', ['open'], all, 0, 'unknown', []],
  ['its log after an earlier CompleteCommit', ['commit', 'commit', 'commit', 'open'], all, 5, 'unknown', [0, 1, 2]],
  ['its log after an earlier PrepareCommit', ['commit', 'commit', 'commit', 'open'], all, 4, 'unknown', [0, 1, 2]],
  ['a commit marker and CompleteCommit', ['abort', 'commit'], 3, 8, 'none', [1]],
]
const versions = [1, 2] as const

it.each(
  sampleCases(
    versions.flatMap(version => losses.map(loss => [version, ...loss] as const)),
    1,
  ),
)(
  'TXN-17: transaction version %i recovers from losing %s',
  async (version, _name, ends, partition, coordinator, outcome, visible) => {
    const machine = createMachine(1, 1)
    await machine.run(version, async client => {
      const producer = transactional(client, 'till')
      for (const [number, end] of ends.entries()) await transact(producer, number, end)
      await restartWith(machine, { ledger: partition, __consumer_offsets: partition, __transaction_state: coordinator })
      expect(machine.recovered.map(fields => fields['outcome'])).toEqual(outcome === 'none' ? [] : [outcome, outcome])
      expect(await machine.readOffset(client, 'g')).toBe(visible.at(-1) ?? -1)
      const hasCommitted = outcome === 'unknown' && (await producer.commitTransaction().then(() => true, onlyKafkaErrors))
      expect(hasCommitted).not.toBe(true)
      await transact(transactional(client, 'till'), 9, 'commit')
      expect(await machine.readAll(client)).toEqual([...visible, 9].map(String))
    })
  },
)

it.each(bulk([], [...versions]))(
  'TXN-17: an open transaction of version %i stays open, even at offsets that were lost before',
  async version => {
    const machine = createMachine(1, 1)
    await machine.run(version, async client => {
      await transact(transactional(client, 'till'), 0, 'abort')
      await restartWith(machine, { ledger: 0 })
      const producer = transactional(client, 'till')
      await transact(producer, 1, 'open')
      await restartWith(machine, {})
      expect(await fetchEndOffsets(client, at)).toEqual({ stable: 0, end: 1 })
      await producer.commitTransaction()
      expect([await machine.readAll(client), machine.recovered]).toEqual([['1'], []])
    })
  },
)

it.each(bulk([], [1] as const))(
  'TXN-17: an abort of version %i survives, so that the next commit does not include its records',
  async version => {
    const { context, powerOff, powerOn, readAll, run } = createMachine(1, 1)
    await run(version, async client => {
      const producer = transactional(client, 'till')
      await transact(producer, 0, 'open')
      await pause(context.env, 2_000)
      await producer.abortTransaction()
      powerOff('nothing')
      await powerOn()
      await transact(producer, 1, 'commit')
      expect(await readAll(client)).toEqual(['1'])
    })
  },
)

it('TXN-17: without verification, a hanging transaction stays as it is', async () => {
  const machine = createMachine(1, 1)
  await machine.run(2, async client => {
    const name = 'transaction.partition.verification.enable'
    await alterConfigs(client, { type: 'broker', name: '' }, [{ name, operation: 'set', value: 'false' }])
    await writeUnannounced(
      client,
      at,
      await createUnannouncedProducer(client, 'till'),
      'hangs',
      machine.context.env.clock.nowMs(),
    )
    await restartWith(machine, {})
    expect(await fetchEndOffsets(client, at)).toEqual({ stable: 0, end: 1 })
  })
})

const seedCount = Number(process.env['CRASH_SEEDS'] ?? bulk(0, 4))
const survivals = ['some', 'nothing', 'some', 'everything'] as const

it.each(Array.from({ length: seedCount }, (_, seed) => seed))(
  'TXN-17: a power cut of all brokers costs at most two seconds, and neither blocks consumers nor shows aborted records (seed %i)',
  async seed => {
    const survival = survivals[Math.floor(seed / 2) % survivals.length] ?? 'some'
    // A single broker loses more, because no replica has a longer log.
    const brokers = seed % 3 === 0 ? 3 : 1
    expect(await runPowerCut(seed + 1, brokers, seed % 2 === 0 ? 1 : 2, survival)).toEqual([])
  },
  60_000,
)
