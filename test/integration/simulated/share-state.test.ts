// Covers: broker-core/broker/coordinator/share-state/
import { expect, it } from 'vitest'
import { remoteStore } from '../../../broker-core/broker/coordinator/share-state/remote-store.ts'
import { findCoordinator } from '../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { createTopic, fetchFrom, servedTopic } from '../../helpers/clients/broker-requests.ts'
import { portsIn } from '../../helpers/waiting/caught-up.ts'
import { simulate } from '../../helpers/simulation/simulated-cluster.ts'

const properties = { 'offsets.topic.num.partitions': '1', 'share.coordinator.state.topic.prune.interval.ms': '100' }

it('SH-21: the state of a share partition outlasts the pruning of its log and the end of its coordinator', () =>
  simulate({ properties }, async ({ cluster, eventually, talk }) => {
    const ports = portsIn(cluster.bootstrap)
    let port = ports[0]!
    const id = { groupId: 'workers', topicId: (await createTopic(talk, port, { name: 'jobs' })).topicId, partition: 0 }
    const store = remoteStore((api, request) => talk.call(port, api, request))
    const request = { ...findCoordinator.request.zero, keyType: 2, coordinatorKeys: [`workers:${id.topicId}:0`] }
    const coordinatorKnownTo = (askedPort: number) =>
      eventually(async () => {
        const found = (await talk.call(askedPort, findCoordinator, request)).coordinators[0]!
        port = found.port
        return (await store.summary(id)).error === 'NONE' ? found.nodeId : undefined
      }, 'the share coordinator answers')

    const first = await coordinatorKnownTo(port)
    const state = {
      stateEpoch: 1,
      startOffset: 7,
      stateBatches: [{ firstOffset: 9, lastOffset: 9, deliveryState: 2, deliveryCount: 1 }],
    }
    await store.initialize(id, state)
    await store.write(id, { ...state, leaderEpoch: 0, deliveryCompleteCount: 1 })
    const topic = await servedTopic(talk, port, '__share_group_state')
    // The snapshot that replaces both records is at offset 2, or at 3 if the log was also pruned between them.
    await eventually(async () => (await fetchFrom(talk, port, topic, 3)).logStartOffset >= 2 || undefined, 'the log is pruned')

    await cluster.stop(first)
    await coordinatorKnownTo(ports[first % 3]!)
    expect(await store.read(id, 0)).toEqual({ error: 'NONE', ...state })
  }))
