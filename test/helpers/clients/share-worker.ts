import { onTestFinished } from 'vitest'
import { Canceller } from '../../../broker-core/client/canceller.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { ShareReader } from '../../../broker-core/client/share/share-reader.ts'
import { textOf } from './broker-requests.ts'
import { steadyEnv } from '../waiting/steady-env.ts'

/** A member of a share group that polls only when it is told to. It leaves when the test ends. */
export function shareWorker(bootstrap: string, groupId: string, topic: string) {
  const client = createClient({ bootstrap, clientId: 'worker' }, steadyEnv())
  const results: string[] = []
  const fetching = { waitMs: 20, bytesMin: 1, bytesMax: 1_000_000, recordsMax: 500, isStrict: false }
  const consumer = new ShareReader(client, {
    ...fetching,
    groupId,
    topics: [topic],
    rackId: null,
    acknowledged: all => results.push(...all.map(it => it.error?.code ?? 'NONE')),
  })
  let closing: Promise<void> | undefined
  const close = () => (closing ??= consumer.close().then(() => client.close()))
  onTestFinished(close)
  async function poll(timeoutMs = 50_000) {
    const polled = await consumer.poll(timeoutMs, new Canceller().signal)
    return polled.flatMap(({ acknowledge, records }) =>
      records.map(record => ({
        value: textOf(record.value),
        end: (how: Parameters<typeof acknowledge>[1]) => acknowledge(record, how),
      })),
    )
  }
  return { client, poll, commit: () => consumer.commit(), close, results }
}
