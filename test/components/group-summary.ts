import type { GroupSummary } from '../../src-main/contract/views/groups.ts'

export const groupSummary: GroupSummary = {
  group: 'shippers',
  state: 'Empty',
  type: 'classic',
  protocolType: 'consumer',
  memberCount: 0,
  coordinatorId: 1,
  topics: ['parcels'],
  lag: { kind: 'unknown' },
  worstLag: null,
  lagGrowthPerSecond: null,
  lagMs: null,
  secondsToCatchUp: null,
}
