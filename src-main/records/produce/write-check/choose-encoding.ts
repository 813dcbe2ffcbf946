// Chooses the encoding of a key or value when no user reviews it. Where the Produce form would warn or preselect, this rejects.
import { badInput } from '../../../base/failures.ts'
import { runSteps } from '../../../base/steps.ts'
import { registryClient, orFailure } from '../../../connections/registry/client.ts'
import { fetchSubjectNames } from '../../../connections/registry/paged-list.ts'
import type { ParsedOf } from '../../../contract/contract.ts'
import type { RegisteredSchema } from '../../../formats/decoders/schemas/schemas.ts'
import { toSimpleName } from '../../../formats/decoders/schemas/write-envelope.ts'
import { formatList } from '../../../shared/text/lists.ts'
import type { LoadedEncoding } from './encoding-loader.ts'
import { Rejection } from './rejection.ts'
import type { TopicEncoder } from './topic-encoder.ts'
import type { TopicUsage } from './topic-usage.ts'

export type EncodingRequest = ParsedOf<'records.planWrite'>['value'] & { readonly text?: string | undefined }

export type EncodingChoice =
  | { readonly kind: 'plain'; readonly note?: string }
  /** `bytes` is the encoded text, if the request has one. */
  | { readonly kind: 'encoded'; readonly loaded: LoadedEncoding; readonly isQuoted: boolean; readonly bytes?: Uint8Array }

interface TopicPart {
  readonly part: 'key' | 'value'
  readonly usage: TopicUsage
  readonly encoder: TopicEncoder
}

const schemaCharactersMax = 2_500

export async function chooseEncoding(target: TopicPart, { text, subject, type }: EncodingRequest): Promise<EncodingChoice> {
  const { part, encoder } = target
  const current = await encoder.loadCurrent(subject)
  const hasSchema = current.some(({ encoding }) => encoding.encoding === 'registry' || encoding.encoding === 'schema')
  if (!hasSchema) await rejectUnavailableSchema(target, current.length > 0)
  const candidates = current.filter(it => type === undefined || it.type === type || toSimpleName(it.type) === type)
  if (type !== undefined && candidates.length === 0)
    throw badInput(`the topic’s ${part}s have no type ${type}`, hasSchema ? describeChoices(current) : undefined)
  if (candidates.length === 0) return await choosePlain(target)

  // A Protobuf schema also has messages that are only parts of others, so a type that no record has must be requested.
  const usedTypes = new Set(type === undefined ? candidates.filter(isSampled).map(it => it.type) : [])
  const preferred = usedTypes.size === 0 ? candidates : candidates.filter(it => usedTypes.has(it.type))
  if (text === undefined) {
    if (listTypes(preferred).length > 1) throw badInput(`the topic’s ${part}s have several types`, describeChoices(current))
    return { kind: 'encoded', loaded: preferred[0] as LoadedEncoding, isQuoted: false }
  }
  const encodings = preferred.map(it => it.encoding)
  const { fittingTypes, mismatches } = await runSteps(encoder.tryEncodings(encodings, text))
  const [fitting] = fittingTypes
  if (fitting === undefined) {
    const problems = mismatches.map((error, index) => ({ ...(preferred[index] as LoadedEncoding), error: error as Error }))
    const onePerType = [...new Map(problems.map(it => [it.type, it])).values()]
    const messages = onePerType.map(({ type: name, error }) => (name === '' ? error.message : `${name}: ${error.message}`))
    const schemas = new Set(onePerType.flatMap(({ schema }) => (schema === undefined ? [] : describeSchema(schema))))
    const choices = listTypes(current).length > 1 ? [describeChoices(current)] : []
    throw badInput(`the ${part} does not match the topic’s format. ${messages.join('; ')}`, [...choices, ...schemas].join('\n'))
  }
  const isExpected = type !== undefined || usedTypes.size > 0 || fitting.type === candidates[0]?.type
  if (fittingTypes.length > 1 || !isExpected)
    throw badInput(
      `the ${part} fits ${formatList(listTypes(fittingTypes))}, but its type is not certain`,
      describeChoices(current),
    )
  return { kind: 'encoded', loaded: fitting, isQuoted: fitting.text !== text, bytes: fitting.bytes }
}

const isSampled = ({ encoding: { envelope, message } }: LoadedEncoding): boolean =>
  envelope !== undefined && (message === undefined || envelope.message?.name === message.name)

const listTypes = (encodings: readonly LoadedEncoding[]): string[] => [...new Set(encodings.map(it => it.type))]

const describeChoices = (encodings: readonly LoadedEncoding[]): string =>
  `Choose a subject, or one of these types: ${listTypes(encodings).join(', ')}.`

export function describeSchema({ schema, registeredAs }: RegisteredSchema): string {
  const name = registeredAs === undefined ? 'The schema' : `Version ${registeredAs.version} of ${registeredAs.subject}`
  return `${name} is: ${schema.slice(0, schemaCharactersMax)}${schema.length > schemaCharactersMax ? '…' : ''}`
}

/**
 * For a topic in which no schema can encode text: rejects text if the records have schema ids. With `hasBinaryFormat`, they have a
 * recognized format, such as integers, whose leading zeros only resemble an id.
 */
export async function findMissingSchema(
  usage: TopicUsage,
  part: 'key' | 'value',
  hasBinaryFormat: boolean,
): Promise<Rejection | undefined> {
  const { mostFrequent, expected } = await usage.describe(part)
  const isFramed = mostFrequent?.hasUnavailableSchema === true || expected.kind === 'framed'
  if (!isFramed && (hasBinaryFormat || !(await usage.listRecentFramings(part)).usesRegistry)) return undefined
  const finding = `the topic’s ${part}s have schema ids`
  if (usage.target.registry === null) {
    const hint = 'Add one in the connection settings.'
    return new Rejection('poison', `${finding}, but the connection has no schema registry`, { part, hint })
  }
  const reason = `${finding}, but their schema is unavailable`
  const { problem } = await usage.findSubject(part)
  return problem === undefined
    ? new Rejection('poison', reason, { part, hint: 'Check that the connection has the right schema registry.' })
    : new Rejection('registry-unavailable', reason, { part, problem: `${reason}: ${problem}` })
}

async function rejectUnavailableSchema({ part, usage }: TopicPart, hasBinaryFormat: boolean): Promise<void> {
  const missingSchema = await findMissingSchema(usage, part, hasBinaryFormat)
  if (missingSchema !== undefined) throw missingSchema.toError()
  const { name, problem } = await usage.findSubject(part)
  if (problem !== undefined && !(await usage.describe('value')).hasEstablishedFormat)
    throw new Rejection('registry-unavailable', `cannot check whether the topic has the subject ${name}: ${problem}`).toError()
}

async function choosePlain({ part, usage }: TopicPart): Promise<EncodingChoice> {
  const { registry } = usage.target
  const { name, latest } = await usage.findSubject(part)
  if (latest !== undefined && latest.type !== 'JSON')
    return { kind: 'plain', note: `The subject ${name} exists, but the topic’s records do not use it.` }
  if (part === 'key' || !(await usage.isEmpty())) return { kind: 'plain' }
  if (registry === null)
    return { kind: 'plain', note: 'No record shows the topic’s format, and there is no schema registry to check.' }
  const eventSubjects = await listEventSubjects(usage)
  if (eventSubjects.length === 0) return { kind: 'plain' }
  throw badInput('the topic has a subject for each event type', `Choose one of these subjects: ${eventSubjects.join(', ')}.`)
}

/** TopicRecordNameStrategy names a subject `orders-com.shop.Placed`. */
export const isEventSubject = (subject: string, topic: string): boolean =>
  subject.startsWith(`${topic}-`) && /^(?!(?:key|value)$)[\w.]+$/.test(subject.slice(topic.length + 1))

export async function listEventSubjects({ target: { registry, topic } }: TopicUsage): Promise<string[]> {
  if (registry === null) return []
  const { items: subjects } = await orFailure('list the subjects', () => fetchSubjectNames(registryClient(registry)))
  return subjects.filter(subject => isEventSubject(subject, topic))
}
