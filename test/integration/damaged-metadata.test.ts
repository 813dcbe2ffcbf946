import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createTopic } from '../helpers/clients/broker-requests.ts'
import { createFilledFolder, expectReplicatedToBeWhole, startClusterIn } from '../helpers/clusters/damaged-cluster.ts'
import { openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

const segment = `${'0'.repeat(20)}.log`
const firstSnapshot = `${'0'.repeat(20)}-${'0'.repeat(10)}.checkpoint`
const locate = (folder: string, brokerId: number, name: string) => join(folder, `broker-${brokerId}/__cluster_metadata-0`, name)
const listBrokerFiles = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(path => path.startsWith('broker-'))

function zeroSecondHalf(path: string): void {
  const bytes = readFileSync(path)
  writeFileSync(path, bytes.fill(0, bytes.length >> 1))
}

async function expectRefusal(folder: string): Promise<void> {
  const before = listBrokerFiles(folder)
  await expect(startClusterIn(folder)).rejects.toThrow(/has a complete metadata log .* Restore/)
  expect(listBrokerFiles(folder)).toEqual(before)
}

describe('DISK-50, DISK-51: a local cluster', () => {
  it('starts with two brokers when one log, and every quorum-state and first snapshot, is damaged', async () => {
    const folder = await createFilledFolder('kill')
    zeroSecondHalf(locate(folder, 1, segment))
    for (const id of [1, 2, 3]) for (const name of ['quorum-state', firstSnapshot]) zeroSecondHalf(locate(folder, id, name))
    const partial = await openLocalWorkbench(folder, { port: 0 })
    onTestFinished(() => partial.close())
    await Promise.all([1, 2].map(id => partial.host.broker(id).start()))
    await partial.host.kill()
    await partial.close()
    await expectReplicatedToBeWhole(await startClusterIn(folder))
    expect(listBrokerFiles(folder).filter(path => path.endsWith('-stray'))).toContainEqual(
      expect.stringMatching(/^broker-1.__cluster_metadata/),
    )
  })

  it.each(['with', 'without'])('changes nothing when all logs are damaged, %s flushed-end', async kind => {
    const folder = await createFilledFolder('kill')
    for (const id of [1, 2, 3]) {
      zeroSecondHalf(locate(folder, id, segment))
      if (kind === 'without') rmSync(locate(folder, id, 'flushed-end'))
    }
    await expectRefusal(folder)
  })

  it('changes nothing when the only intact log lacks a topic', async () => {
    const cluster = await startClusterIn(await createFilledFolder('kill'))
    await cluster.host.broker(3).stop(3_000)
    await createTopic(cluster.talk, cluster.host.broker(1).view.port, { name: 'newer', replicationFactor: 2 })
    await cluster.end('kill')
    for (const id of [1, 2]) zeroSecondHalf(locate(cluster.folder, id, segment))
    await expectRefusal(cluster.folder)
  })
})
