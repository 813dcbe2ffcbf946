import type { Finding } from '../../../src-main/contract/views/findings.ts'

/** By default, an open problem of the group `billing`, which consumes `orders`. */
export const buildFinding = (fields: Partial<Finding> = {}): Finding => ({
  id: 'late-poll',
  key: fields.sentence ?? 'late-poll',
  level: 'problem',
  clients: ['billing-1'],
  groups: ['billing'],
  topics: ['orders'],
  sentence: 'billing-1 polls too late.',
  evidence: '',
  cure: '',
  lines: [],
  cost: null,
  sinceMs: null,
  about: { kind: 'group', group: 'billing' },
  ...fields,
})
