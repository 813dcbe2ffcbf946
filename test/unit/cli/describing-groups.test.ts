import { expect, it } from 'vitest'
import type { GroupDetails } from '../../../broker-core/client/admin/describe-group.ts'
import { formatMembersTable } from '../../../src-main/cli/kafka/groups/groups-describe.ts'

const reconcilingGroup: GroupDetails = {
  groupId: 'billing',
  type: 'consumer',
  state: 'Reconciling',
  protocolType: 'consumer',
  assignor: 'uniform',
  groupEpoch: 8,
  assignmentEpoch: 7,
  coordinatorId: 1,
  members: [
    {
      memberId: 'member-1',
      instanceId: null,
      clientId: 'billing-1',
      host: '/127.0.0.1',
      rackId: null,
      subscribedTopics: ['orders'],
      subscribedPattern: null,
      assignment: [{ topic: 'orders', partition: 0 }],
      targetAssignment: [{ topic: 'orders', partition: 1 }],
      memberEpoch: 5,
    },
  ],
}

it("a member's target epoch is the epoch of the group's target assignment", () => {
  expect(formatMembersTable(reconcilingGroup, true)).toMatch(/ 5 +orders:0 +7 +orders:1 /)
})
