import { describe, expect, it } from 'vitest'
import type { ClusterOverview } from '../../../../src-main/contract/views/cluster.ts'
import type { LocalClusterView } from '../../../../src-main/contract/views/local-cluster.ts'
import { recoveryText, storageProblems, uncleanableProblems } from '../../../../src-renderer/widgets/display/storage-problems.ts'

const localWith = (partitions: readonly string[]) =>
  ({
    brokers: [
      { brokerId: 1, uncleanable: [] },
      { brokerId: 2, uncleanable: partitions.map(partition => ({ partition, error: 'CRC' })) },
    ],
  }) as unknown as LocalClusterView

describe('storage problems', () => {
  it('DISK-38, CLEAN-10: name failed directories and partitions that are no longer compacted', () => {
    const overview = { brokers: [{ brokerId: 1, failedDirectories: ['/a', '/b'] }] } as unknown as ClusterOverview
    const texts = storageProblems(overview, localWith(['orders-3'])).map(one => one.text)
    expect(texts.map(text => text.slice(0, 34))).toEqual([
      'Broker 1: log directory /a failed ',
      'Broker 1: log directory /b failed ',
      'Broker 2: compaction of orders-3 f',
    ])
    expect(storageProblems(undefined, undefined)).toEqual([])
  })

  it('name three partitions and count the others, or only those of one topic', () => {
    const local = localWith(['a-0', 'a-1', 'b-0', 'a-b-0', 'a-2', 'a-3'])
    expect(
      uncleanableProblems(local)
        .map(one => one.text)
        .at(-1),
    ).toBe('Broker 2: compaction also failed for 3 more partitions.')
    expect(uncleanableProblems(local, 'a-b').map(one => one.key)).toEqual(['uncleanable 2 a-b-0'])
    expect(uncleanableProblems(local, 'a').length).toBe(4)
  })

  it('DISK-31: include the progress of a recovery', () => {
    expect(recoveryText({ doneBytes: 1_200_000_000, totalBytes: 3_400_000_000, partition: 'p-0' })).toBe(
      'checking 1.2 GB of 3.4 GB after an unclean shutdown, 35%',
    )
  })
})
