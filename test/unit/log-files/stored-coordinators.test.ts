import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { describeGroup } from '../../../broker-core/client/admin/describe-group.ts'
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import { describeTransaction, listTransactions } from '../../../broker-core/client/admin/transactions.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { createDirectoryNetwork } from '../../../src-main/log-files/directory-network.ts'
import { unpackRecording } from '../../helpers/data/recorded-directories.ts'
import type { Recording } from '../../helpers/data/recorded-directories.ts'

describe.each(['kafka', 'brokerbench'] as const)('the files of a broker of %s, without the broker', by => {
  let recording: Recording
  let client: KafkaClient
  beforeAll(() => {
    recording = unpackRecording(by)
    const env = nodeEnv()
    client = createClient(
      { bootstrap: 'log-directory:9092', clientId: 'test', retries: false },
      { ...env, network: createDirectoryNetwork(recording.clean, env) },
    )
  })
  afterAll(async () => {
    await client.close()
    recording.remove()
  })

  it('contain the groups, with the offsets of committed transactions only', async () => {
    const { groups } = await listGroups(client)
    expect(groups).toMatchObject([{ groupId: 'readers', type: 'classic', state: 'Empty' }])
    expect(await committedOffsets(client, 'readers')).toMatchObject([{ topic: 'orders', partition: 0, offset: 43 }])
    expect(await describeGroup(client, 'readers')).toMatchObject({ groupId: 'readers', state: 'Empty', members: [] })
  })

  it('contain the transactional ids, with the end of their last transaction', async () => {
    expect(await listTransactions(client)).toMatchObject([{ transactionalId: 'writer' }])
    expect(await describeTransaction(client, 'writer')).toMatchObject({ state: 'CompleteCommit', partitions: [] })
  })
})
