import { alterConfigs } from '../../../broker-core/client/admin/configs.ts'
import { deleteGroups } from '../../../broker-core/client/admin/groups.ts'
import { Canceller } from '../../../broker-core/client/canceller.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { ShareRecord } from '../../../broker-core/client/share/acquired-records.ts'
import { ShareReader } from '../../../broker-core/client/share/share-reader.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'

type Taken = ShareRecord & { acknowledge(type: 'accept' | 'release' | 'reject'): void }

export interface ShareGroupMember {
  /** Polls until it has been given at least so many records, and holds them. */
  take(count: number): Promise<Taken[]>
  commit(): Promise<void>
  close(): Promise<void>
}

export interface Queue extends AsyncDisposable {
  worker(clientId: string): ShareGroupMember
  close(): Promise<void>
}

interface QueueOptions {
  readonly group: string
  readonly topic: string
  readonly settings?: Readonly<Record<string, string>>
}

const fetching = { waitMs: 100, bytesMin: 1, bytesMax: 10_000_000, recordsMax: 5_000, isStrict: true, acknowledged: () => {} }
const takeWithinMs = 30_000

/** A share group that consumes an existing topic from its start, with members that the test controls step by step. */
export async function openShareGroup(bootstrap: string, { group, topic, settings }: QueueOptions): Promise<Queue> {
  const clientOf = (clientId: string) => createClient({ bootstrap, clientId }, nodeEnv())
  const admin = clientOf('queue-admin')
  const all = { 'share.auto.offset.reset': 'earliest', 'share.record.lock.duration.ms': '60000', ...settings }
  const changes = Object.entries(all).map(([name, value]) => ({ name, value, operation: 'set' as const }))
  const { error, message } = await alterConfigs(admin, { type: 'group', name: group }, changes).finally(() => admin.close())
  if (error !== 'NONE') throw new Error(`${error}: ${message}`)
  const workers: ShareGroupMember[] = []
  const close = async () => void (await Promise.all(workers.splice(0).map(it => it.close())))
  return {
    close,
    // On a cluster that other tests use, its findings would take the headline.
    async [Symbol.asyncDispose]() {
      await close()
      const client = clientOf('queue-admin')
      await deleteGroups(client, [group]).finally(() => client.close())
    },
    worker(clientId) {
      const client = clientOf(clientId)
      const consumer = new ShareReader(client, { groupId: group, topics: [topic], rackId: null, ...fetching })
      const worker = {
        take: (count: number) => take(consumer, count),
        commit: () => consumer.commit(),
        close: () => consumer.close().finally(() => client.close()),
      }
      workers.push(worker)
      return worker
    },
  }
}

async function take(consumer: ShareReader, count: number): Promise<Taken[]> {
  const taken: Taken[] = []
  while (taken.length < count) {
    const fetched = await consumer.poll(takeWithinMs, new Canceller().signal)
    if (fetched.length === 0) throw new Error(`only ${taken.length} of ${count} records were delivered`)
    for (const some of fetched)
      for (const record of some.records) taken.push({ ...record, acknowledge: type => some.acknowledge(record, type) })
  }
  return taken
}
