import { expect, it } from 'vitest'
import { partitionLabels, onlyInSyncAt } from '../../../../src-main/admin/brokers/remove-broker.ts'

const partition = (number: number, replicas: readonly number[], isr: readonly number[]) => ({
  topic: 't',
  partition: number,
  leaderId: isr[0] ?? -1,
  leaderEpoch: 1,
  replicas,
  isr,
  offlineReplicas: [],
  error: 'NONE' as const,
})

it("LEAD-06: the data of a broker's disk is lost for partitions without another in-sync replica", () => {
  const partitions = [
    partition(0, [1, 2], [1, 2]),
    partition(1, [1, 2], [1]),
    partition(2, [1, 2], [2]),
    partition(3, [1], [1]),
    partition(4, [1, 2], []),
    partition(5, [2], [2]),
  ]
  expect(onlyInSyncAt(partitions, 1).map(it => it.partition)).toEqual([1, 3, 4])
})

it('names a few partitions and counts the rest', () => {
  const partitions = [0, 1, 2, 3, 4].map(number => ({ topic: 't', partition: number }))
  expect(partitionLabels(partitions.slice(0, 2))).toBe('t-0 and t-1')
  expect(partitionLabels(partitions)).toBe('t-0, t-1, t-2 and 2 more')
})
