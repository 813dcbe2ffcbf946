import { expect, it } from 'vitest'
import { type Draft, rankDrafts } from '../../../src-main/diagnosis/finding.ts'
import { Harm } from '../../../src-main/diagnosis/harm.ts'

const nowMs = 1_000_000
const problem = { harm: Harm.fromState('records-lost', [{}]) }

function createDraft(id: Draft['id'], fields: object): Draft {
  const about = { kind: 'clients', keys: ['app'] }
  return { id, about, harmless: '', sentence: '', evidence: '', cure: '', clients: ['app'], ...fields } as Draft
}

it.each<[string, boolean, object, object]>([
  ['a symptom of the same client', true, {}, {}],
  ['a symptom of another client', false, {}, { clients: ['other'] }],
  ['a symptom of another client in its group', false, { groups: ['a'] }, { clients: ['other'], groups: ['a'] }],
  ['a symptom of its group that names no client', true, { groups: ['a'] }, { clients: [], groups: ['a'] }],
  ['a symptom of the same client id in another group', false, { groups: ['a'] }, { groups: ['b'] }],
  ['a symptom in one of its groups', true, { groups: ['a', 'b'] }, { groups: ['b'] }],
  ['a symptom without a group', true, { groups: ['a'] }, {}],
  ['a redelivery', true, {}, { roleOverride: 'redelivery' }],
  ['another cause', false, {}, { roleOverride: 'cause' }],
  ['advice', false, {}, { roleOverride: 'advice' }],
  ['a problem, after one occurrence', false, {}, problem],
  ['a problem, after two occurrences', true, { occurrences: 2 }, problem],
  ['a harmful cause, if it is an injected fault', true, { roleOverride: 'fault' }, { ...problem, roleOverride: 'cause' }],
  ['a symptom that ended before it', false, { sinceMs: 500 }, { lastMs: 499 }],
  ['a symptom that ended as it began', true, { sinceMs: 500 }, { lastMs: 500 }],
  ['a symptom ten minutes later', true, { lastMs: nowMs - 600_000 }, {}],
  ['a suspicion', true, {}, { roleOverride: 'suspicion' }],
])('a cause hides %s: %s', (_, isHidden, cause, effect) => {
  const drafts = [createDraft('member-stuck', { ...effect }), createDraft('late-poll', { roleOverride: 'cause', ...cause })]
  const ids = rankDrafts(drafts, nowMs).map(it => it.id)
  expect(ids.sort()).toEqual(isHidden ? ['late-poll'] : ['late-poll', 'member-stuck'])
})

it('does not hide two stuck groups behind an error of their shared client id', () => {
  const stuck = ['a', 'b'].map(group => createDraft('member-stuck', { groups: [group], of: group }))
  const error = createDraft('record-too-large', { roleOverride: 'error' })
  expect(rankDrafts([error, ...stuck], nowMs)).toHaveLength(3)
  expect(rankDrafts([error, ...stuck.slice(1)], nowMs)).toHaveLength(1)
})

it('sorts by level, and then by role', () => {
  const drafts = [
    createDraft('group-stopped', { roleOverride: 'outage', clients: [] }),
    createDraft('group-behind', { roleOverride: 'symptom', clients: [] }),
    createDraft('late-poll', { roleOverride: 'cause', clients: [] }),
    createDraft('member-stuck', { ...problem, roleOverride: 'symptom', clients: [] }),
  ]
  expect(rankDrafts(drafts, nowMs).map(it => it.id)).toEqual(['member-stuck', 'late-poll', 'group-behind', 'group-stopped'])
})
