import type { Digest, HashName } from '../../../kafka/env/digest.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { alterUserScramCredentials } from '../../../kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { scramKey } from '../image.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { isRefusal, type Refusal, refusal, refusalFields } from './decision.ts'

type Request = RequestOf<typeof alterUserScramCredentials>
type Response = ResponseOf<typeof alterUserScramCredentials>
type Upsertion = Request['upsertions'][number]
type Deletion = Request['deletions'][number]

const hashesByMechanism: ReadonlyMap<number, HashName> = new Map([
  [1, 'sha-256'],
  [2, 'sha-512'],
])
const iterationsMin = 4096
const iterationsMax = 16_384

/** Handles AlterUserScramCredentials. For each user, either all requested changes are made or none (SEC-07). */
export function decideScramCredentials(state: ControllerState, request: Request): ControllerDecision<Response> {
  const users = new Set([...request.deletions, ...request.upsertions].map(each => each.name))
  const records: MetadataRecord[] = []
  const results = [...users].map(user => {
    const outcome = alterUser(
      state,
      request.deletions.filter(each => each.name === user),
      request.upsertions.filter(each => each.name === user),
    )
    if (isRefusal(outcome)) return { user, ...refusalFields(outcome) }
    records.push(...outcome)
    return { user, errorCode: 0, errorMessage: null }
  })
  return { records, reply: { throttleTimeMs: 0, results } }
}

/** Returns the metadata records for one user's changes, or the error that rejects them all. */
function alterUser(
  state: ControllerState,
  deletions: readonly Deletion[],
  upsertions: readonly Upsertion[],
): readonly MetadataRecord[] | Refusal {
  const mechanisms = [...deletions, ...upsertions].map(each => each.mechanism)
  if ([...deletions, ...upsertions].some(each => each.name === ''))
    return refusal('UNACCEPTABLE_CREDENTIAL', 'Username must not be empty')
  if (mechanisms.some(mechanism => !hashesByMechanism.has(mechanism)))
    return refusal('UNSUPPORTED_SASL_MECHANISM', 'Unknown SCRAM mechanism')
  if (new Set(mechanisms).size !== mechanisms.length) {
    return refusal('DUPLICATE_RESOURCE', 'A user credential cannot be altered twice in the same request')
  }
  if (deletions.some(({ name, mechanism }) => !state.image.scramCredentials.has(scramKey(name, mechanism)))) {
    return refusal('RESOURCE_NOT_FOUND', 'Attempt to delete a user credential that does not exist')
  }
  if (upsertions.some(each => each.iterations < iterationsMin)) return refusal('UNACCEPTABLE_CREDENTIAL', 'Too few iterations')
  if (upsertions.some(each => each.iterations > iterationsMax)) return refusal('UNACCEPTABLE_CREDENTIAL', 'Too many iterations')
  return [
    ...deletions.map(({ name, mechanism }): MetadataRecord => ({ type: 'RemoveUserScramCredentialRecord', name, mechanism })),
    ...upsertions.map(upsertion => toCredentialRecord(upsertion, state.digest)),
  ]
}

/** Derives the stored key and the server key, which can verify a password without revealing it (RFC 5802, section 3). */
function toCredentialRecord({ name, mechanism, iterations, salt, saltedPassword }: Upsertion, digest: Digest): MetadataRecord {
  const hash = hashesByMechanism.get(mechanism) ?? 'sha-256'
  const toUtf8 = (value: string) => new TextEncoder().encode(value)
  const storedKey = digest.hash(hash, digest.hmac(hash, saltedPassword, toUtf8('Client Key')))
  const serverKey = digest.hmac(hash, saltedPassword, toUtf8('Server Key'))
  return { type: 'UserScramCredentialRecord', name, mechanism, salt, storedKey, serverKey, iterations }
}
