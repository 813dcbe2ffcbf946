import { describe, expect, it } from 'vitest'
import { evolveImage } from '../../../../broker-core/broker/controller/image-draft.ts'
import { emptyImage, type MetadataImage } from '../../../../broker-core/broker/controller/image.ts'
import { type MetadataRecord, partitionChange } from '../../../../broker-core/broker/controller/metadata-records.ts'

const position = { offset: 0, epoch: 0 }
const [firstId, secondId] = ['AAAAAAAAAAAAAAAAAAAABA', 'AAAAAAAAAAAAAAAAAAAACA']

const createTopic = (topicId: string): MetadataRecord[] => [
  { type: 'TopicRecord', name: 'orders', topicId },
  {
    type: 'PartitionRecord',
    topicId,
    partitionId: 0,
    replicas: [1, 2],
    isr: [1],
    removingReplicas: [],
    addingReplicas: [],
    leader: 1,
    leaderRecoveryState: 0,
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: [],
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  },
]
const setElr = (topicId: string): MetadataRecord => ({ ...partitionChange(topicId, 0), eligibleLeaderReplicas: [2] })
const removeTopic = (topicId: string): MetadataRecord => ({ type: 'RemoveTopicRecord', topicId })

const listElrs = ({ topicsById }: MetadataImage) =>
  [...topicsById.values()].map(({ topicId, partitions }) => [topicId, partitions[0]?.eligibleLeaderReplicas])

// A broker that is catching up applies many records in one draft.
describe.each(['orders', ''])('ClearElrRecord for the topic name "%s", wherever a draft begins', topicName => {
  it.each<[string, MetadataRecord[], unknown[]]>([
    ['clears the ELR', [], [[firstId, []]]],
    ['does not bring a removed topic back', [removeTopic(firstId)], []],
    ['clears the ELR of a recreated topic', [removeTopic(firstId), ...createTopic(secondId), setElr(secondId)], [[secondId, []]]],
  ])('%s', (_name, laterRecords, expected) => {
    const clearElr: MetadataRecord = { type: 'ClearElrRecord', topicName }
    const records = [...createTopic(firstId), setElr(firstId), ...laterRecords, clearElr]
    for (const draftStart of records.keys()) {
      const previous = evolveImage(emptyImage('cluster'), records.slice(0, draftStart), position)
      expect(listElrs(evolveImage(previous, records.slice(draftStart), position)), `at record ${draftStart}`).toEqual(expected)
    }
  })
})
