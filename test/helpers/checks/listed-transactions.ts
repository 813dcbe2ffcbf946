import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TransactionList } from '../../../src-main/contract/views/transactions.ts'
import type { startKafkaTools } from '../clients/kafka-tools.ts'
import { projectFolder } from '../app/serve-process.ts'
import { sampleTransactionTopics } from './sample-transactions.ts'

/** The transactions of the scene, either as the workbench shows them or as Kafka's own tool prints them. */
export interface ListedTransactions {
  readonly transactions: readonly {
    readonly transactionalId: string
    readonly state: string
    readonly producerId: number
    readonly producerEpoch: number
    readonly coordinatorId: number
    readonly timeoutMs: number
    readonly startedAtMs: number | null
    readonly partitions: readonly string[]
  }[]
  /** For each partition the open transaction that began first. */
  readonly held: readonly {
    readonly partition: string
    readonly startOffset: number
    readonly producerId: number
    readonly producerEpoch: number
    readonly lastWrittenAtMs: number
    readonly isHanging: boolean
  }[]
}

const partitions = Object.entries(sampleTransactionTopics).flatMap(([topic, count]) =>
  Array.from({ length: count }, (_, partition) => ({ topic, partition, name: `${topic}-${partition}` })),
)

export const listedByWorkbench = ({ transactions, held }: TransactionList): ListedTransactions => ({
  transactions: transactions
    .map(({ producerEpoch, timeoutMs, partitions: added, ...row }) => ({
      ...row,
      producerEpoch: producerEpoch ?? -1,
      timeoutMs: timeoutMs ?? -1,
      partitions: added.map(it => `${it.topic}-${it.partition}`).sort(),
    }))
    .sort(byId),
  held: partitions.flatMap(({ topic, partition, name }) =>
    held
      .filter(it => it.topic === topic && it.partition === partition)
      .map(it => ({
        partition: name,
        startOffset: it.lastStableOffset,
        producerId: it.producerId,
        producerEpoch: it.producerEpoch,
        lastWrittenAtMs: it.lastWrittenAtMs,
        isHanging: it.isHanging,
      })),
  ),
})

/** Asks `kafka-transactions` for everything that it knows. */
export async function listedByKafkaTool(
  tools: ReturnType<typeof startKafkaTools>,
  bootstrap: string,
): Promise<ListedTransactions> {
  const ask = (...words: readonly string[]) => runTransactionsTool(tools, bootstrap, words)
  const transactions: ListedTransactions['transactions'][number][] = []
  for (const { TransactionalId: id = '', ...listed } of await ask('list')) {
    const [row = {}] = await ask('describe', '--transactional-id', id)
    if (listed['TransactionState'] !== row['TransactionState']) throw new Error(`${id} changed its state in between`)
    const start = row['CurrentTransactionStartTimeMs']
    transactions.push({
      transactionalId: id,
      state: row['TransactionState'] ?? '',
      coordinatorId: Number(listed['Coordinator']),
      producerId: Number(listed['ProducerId']),
      producerEpoch: Number(row['ProducerEpoch']),
      timeoutMs: Number(row['TransactionTimeoutMs']),
      startedAtMs: start === 'None' ? null : Number(start),
      partitions: (row['TopicPartitions'] ?? '')
        .split(',')
        .filter(name => name !== '')
        .sort(),
    })
  }
  const hanging = await ask('find-hanging', '--broker-id', '1')
  const isHanging = (topic: string, partition: number) =>
    hanging.some(it => it['Topic'] === topic && it['Partition'] === String(partition))
  const held: ListedTransactions['held'][number][] = []
  for (const { topic, partition, name } of partitions) {
    const producers = await ask('describe-producers', '--topic', topic, '--partition', String(partition))
    const open = producers.filter(it => it['CurrentTransactionStartOffset'] !== 'None')
    const [first] = open.sort((a, b) => startOf(a) - startOf(b))
    if (first === undefined) continue
    held.push({
      partition: name,
      startOffset: startOf(first),
      producerId: Number(first['ProducerId']),
      producerEpoch: Number(first['ProducerEpoch']),
      lastWrittenAtMs: Number(first['LastTimestamp']),
      isHanging: isHanging(topic, partition),
    })
  }
  return { transactions: transactions.sort(byId), held }
}

/** On a busy machine, the tool needs more than the minute that it has by default. */
const patience = 'default.api.timeout.ms=240000\nrequest.timeout.ms=120000\n'

/** The rows that `kafka-transactions` prints. */
export async function runTransactionsTool(
  tools: ReturnType<typeof startKafkaTools>,
  bootstrap: string,
  words: readonly string[],
): Promise<Readonly<Record<string, string>>[]> {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-tool-'))
  const config = join(folder, 'client.properties')
  writeFileSync(config, patience)
  try {
    const command = ['transactions', '--bootstrap-server', bootstrap, '--command-config', config, ...words]
    const { status, stdout, stderr } = await tools.run(command, '')
    if (status !== 0) throw new Error(`kafka-transactions ${words.join(' ')} ended with ${status}: ${stdout}${stderr}`)
    return rowsOf(stdout)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

const startOf = (row: Readonly<Record<string, string>>): number => Number(row['CurrentTransactionStartOffset'])
const byId = (a: { readonly transactionalId: string }, b: { readonly transactionalId: string }): number =>
  a.transactionalId < b.transactionalId ? -1 : 1

/** The rows of a table with tabs between its columns, as objects. */
function rowsOf(table: string): Readonly<Record<string, string>>[] {
  const [head = [], ...rows] = table
    .split('\n')
    .filter(line => line.includes('\t'))
    .map(line => line.split('\t').map(cell => cell.trim()))
  return rows.map(cells => Object.fromEntries(head.map((name, index) => [name, cells[index] ?? ''])))
}

const recording = join(projectFolder, 'test', 'fixtures', 'kafka-transactions.json')

/**
 * The scene without what differs between clusters: times, the first producer id, and the partition that has the offsets of a group.
 */
export function toComparableTransactions({ transactions, held }: ListedTransactions): unknown {
  const first = transactions.find(it => it.transactionalId === 'committed')?.producerId ?? 0
  const scene = ['aborted', 'committed', 'empty', 'fenced', 'forgetful', 'open']
  return {
    transactions: transactions
      .filter(it => scene.includes(it.transactionalId))
      .map(it => ({
        ...it,
        producerId: it.producerId - first,
        startedAtMs: it.startedAtMs === null ? null : 'some time',
        partitions: it.partitions.map(name => name.replace(/^(__consumer_offsets)-\d+$/, '$1')),
      })),
    held: held.map(it => ({ ...it, producerId: it.producerId - first, lastWrittenAtMs: 'some time' })),
  }
}

export const recordTransactions = (seen: ListedTransactions): void =>
  writeFileSync(recording, `${JSON.stringify(toComparableTransactions(seen), undefined, 1)}\n`)

export const readRecordedTransactions = (): unknown => JSON.parse(readFileSync(recording, 'utf8'))
