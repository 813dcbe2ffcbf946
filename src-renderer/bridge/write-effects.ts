import type { CallName } from '../../src-main/contract/contract.ts'
import type { FinishedWrite } from '../../src-main/contract/messages.ts'

type Area<Name = CallName> = Name extends `${infer Prefix}.${string}` ? `${Prefix}.` : never

const removals = ['topics.empty', 'storage.']
const definitions = ['registry.', 'topics.']

/**
 * Calls that read records or files, never change, or make a plan that the user is reviewing. Only writes whose names begin as listed
 * repeat them. The entry of a call overrides that of its area.
 */
const relatedWrites: { readonly [Name in CallName | Area]?: readonly string[] } = {
  'access.evaluate': [],
  'app.': [],
  'changes.': [],
  'deadLetters.': [],
  'deadLetters.plan': ['deadLetters.send'],
  'deadLetters.sent': ['deadLetters.send', 'deadLetters.close'],
  'groups.planReset': ['groups.'],
  'labs.': [],
  'masking.': ['masking.'],
  'records.': [],
  'records.checkWrite': definitions,
  'records.explain': removals,
  'records.histogram': removals,
  'records.location': removals,
  'records.previewGenerated': ['registry.'],
  'records.sample': ['registry.'],
  'records.topicSchemas': definitions,
  'registry.fit': ['registry.'],
  'registry.uses': ['registry.'],
  'slices.': [],
  'storage.': ['storage.', 'topics.', 'records.', 'local.'],
  'timeline.': [],
  'topics.configDefinitions': ['local.'],
  'topics.planReassignment': ['topics.'],
  'topicSet.': [],
  'topicSet.histogram': removals,
  'trace.': [],
  'transactions.batches': ['transactions.'],
  'transfer.': [],
  'transfer.previewCopy': ['masking.'],
  'wire.': [],
}

type ReadInput = { readonly connection?: string | null; readonly topic?: string | null } | null | undefined

export const readConnectionId = (input: unknown): string | undefined => (input as ReadInput)?.connection ?? undefined

/** Whether the result of this call has to be fetched again after the write. */
export function isOutdatedBy(write: FinishedWrite, name: CallName, input: unknown): boolean {
  if (write.connection !== null && write.connection !== (readConnectionId(input) ?? 'local')) return false
  const related = relatedWrites[name] ?? relatedWrites[name.slice(0, name.indexOf('.') + 1) as Area]
  if (related === undefined) return true
  const topic = (input as ReadInput)?.topic ?? null
  const isOtherTopic = write.topic !== null && topic !== null && write.topic !== topic
  return !isOtherTopic && related.some(prefix => write.name.startsWith(prefix))
}
