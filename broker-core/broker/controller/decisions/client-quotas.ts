import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { alterClientQuotas } from '../../../kafka/protocol/messages/49-alter-client-quotas.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { quotaEntityKey } from '../image.ts'
import type { ClientQuotaRecord, MetadataRecord } from '../metadata-records.ts'
import { isRefusal, type Refusal, refusal, refusalFields } from './decision.ts'

type Request = RequestOf<typeof alterClientQuotas>
type Response = ResponseOf<typeof alterClientQuotas>
type Entry = Request['entries'][number]

type QuotaType = 'long' | 'double' | 'int'

/** QUO-01: the quotas that each kind of entity can have. */
const userAndClientKeys: Readonly<Record<string, QuotaType>> = {
  producer_byte_rate: 'long',
  consumer_byte_rate: 'long',
  request_percentage: 'double',
  controller_mutation_rate: 'double',
}
const ipKeys: Readonly<Record<string, QuotaType>> = { connection_creation_rate: 'int' }

/**
 * Handles AlterClientQuotas (QUO-07): returns the metadata records to append, and the response. Each entity succeeds or fails on its own.
 * A `Refusal` is an error code with its message.
 */
export function decideClientQuotas(state: ControllerState, request: Request): ControllerDecision<Response> {
  const records: MetadataRecord[] = []
  const seenEntityKeys = new Set<string>()
  const entries = request.entries.map(entry => {
    const key = quotaEntityKey(entry.entity)
    const outcome = seenEntityKeys.has(key)
      ? refusal('INVALID_REQUEST', 'Duplicate entity in the request.')
      : alterEntityQuotas(state, entry, key)
    seenEntityKeys.add(key)
    if (isRefusal(outcome)) return { ...refusalFields(outcome), entity: entry.entity }
    records.push(...outcome)
    return { errorCode: 0, errorMessage: null, entity: entry.entity }
  })
  return { records: request.validateOnly ? [] : records, reply: { throttleTimeMs: 0, entries } }
}

/** Returns a record for each quota of the entity that really changes. */
function alterEntityQuotas(state: ControllerState, entry: Entry, entityKey: string): readonly ClientQuotaRecord[] | Refusal {
  const allowedKeys = findAllowedKeys(entry)
  if (isRefusal(allowedKeys)) return allowedKeys
  const duplicateOp = entry.ops.find(({ key }, index) => entry.ops.findIndex(op => op.key === key) !== index)
  if (duplicateOp !== undefined) return refusal('INVALID_REQUEST', `Duplicate quota key ${duplicateOp.key}`)
  const currentValues = state.image.quotas.get(entityKey)?.values
  const records: ClientQuotaRecord[] = []
  for (const { key, value, remove } of entry.ops) {
    const type = Object.hasOwn(allowedKeys, key) ? allowedKeys[key] : undefined
    if (type === undefined) return refusal('INVALID_REQUEST', `Invalid configuration key ${key}`)
    const problem = remove ? undefined : findValueProblem(key, value, type)
    if (problem !== undefined) return refusal('INVALID_REQUEST', problem)
    const isChange = remove ? currentValues?.has(key) === true : currentValues?.get(key) !== value
    if (isChange) records.push({ type: 'ClientQuotaRecord', entity: entry.entity, key, value: remove ? 0 : value, remove })
  }
  return records
}

/** Validates the entity, and returns the quota keys that it can have. */
function findAllowedKeys(entry: Entry): Readonly<Record<string, QuotaType>> | Refusal {
  const types = entry.entity.map(part => part.entityType)
  if (types.length === 0) return refusal('INVALID_REQUEST', 'Invalid empty client quota entity')
  if (new Set(types).size !== types.length)
    return refusal('INVALID_REQUEST', 'Invalid client quota entity: a type is named twice')
  const unknownType = types.find(type => type !== 'user' && type !== 'client-id' && type !== 'ip')
  if (unknownType !== undefined) return refusal('INVALID_REQUEST', `Unhandled client quota entity type: ${unknownType}`)
  if (entry.entity.some(part => part.entityName === '')) return refusal('INVALID_REQUEST', 'Empty entity name')
  const badAddress = entry.entity.find(part => part.entityType === 'ip' && part.entityName !== null && !isHost(part.entityName))
  if (badAddress !== undefined)
    return refusal('INVALID_REQUEST', `${badAddress.entityName} is not a valid IP or resolvable host.`)
  if (!types.includes('ip')) return userAndClientKeys
  return types.length === 1 ? ipKeys : refusal('INVALID_REQUEST', 'Invalid quota entity combination: ip stands alone')
}

/** Whether this can be an address or a host name. It is not resolved here. */
const isHost = (name: string): boolean => /^[0-9A-Za-z._:%-]+$/.test(name)

function findValueProblem(key: string, value: number, type: QuotaType): string | undefined {
  if (!Number.isFinite(value)) return `Quota ${key} must be a finite number`
  if (value <= 0) return `Quota ${key} must be greater than 0`
  if (type !== 'double' && !Number.isInteger(value)) return `Quota ${key} must be a whole number, but was ${value}`
  if (type === 'int' && value > 2147483647) return `Quota ${key} cannot be bigger than an integer`
  return undefined
}
