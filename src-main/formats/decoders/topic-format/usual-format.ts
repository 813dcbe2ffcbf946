// Decides which format a topic's consumers expect. The sample consists of runs of consecutive records from several positions in the topic,
// so that a burst from one faulty producer cannot dominate it. A key or value is "framed" if it has a schema id.
// A run is "uniform" in a format if nearly all of its records have it, and a format is "dominant" if most runs are uniform in it.
// Example: three runs of JSON and one run of plain text give the usual format `json`.

export type UsualFormat =
  | { readonly kind: 'json' }
  /** With a schema id. `subject` is set if sampled records use the subject that is named after the topic. */
  | {
      readonly kind: 'framed'
      readonly type: SchemaType
      readonly subject: string | undefined
      readonly avroEncoding?: AvroEncoding | undefined
    }
  /** Some records have a schema id, and others don't. */
  | { readonly kind: 'partly-framed'; readonly avroEncoding?: AvroEncoding | undefined }
  /** Text, binary data, a mixture or nothing at all. */
  | { readonly kind: 'any' }
  | { readonly kind: 'unknown'; readonly reason: string }

export type AvroEncoding = 'binary' | 'JSON'
type SchemaType = 'AVRO' | 'PROTOBUF' | 'JSON'

/**
 * The format of one *part*, which is a key or a value. A `json` or `framed` part is valid. A `broken-…` part looks like JSON or has a
 * schema id, but cannot be decoded. `subject` is set if the schema belongs to the topic's own subject, such as `orders-value`.
 */
export type PartClass =
  | { readonly kind: 'json' | 'broken-json' | 'broken-framed' | 'other' }
  | {
      readonly kind: 'framed'
      readonly type: SchemaType
      readonly subject: string | undefined
      readonly avroEncoding?: AvroEncoding | undefined
    }
  /** It has a schema id, but the registry could not be queried. */
  | { readonly kind: 'unknown'; readonly reason: string }

/** The classes of consecutive keys or values, without null and empty ones. */
type Run = readonly PartClass[]
type ValidFramed = Extract<PartClass, { kind: 'framed' }>

/** The share of the runs, or of the parts, that counts as a clear majority. */
const majorityShare = 0.75

export const hasSchemaId = ({ kind }: PartClass): boolean => kind === 'framed' || kind === 'broken-framed' || kind === 'unknown'
const looksLikeJson = ({ kind }: PartClass): boolean => kind === 'json' || kind === 'broken-json'

/** `sample` has a run for each of several positions in the topic, oldest first. */
export function findUsualFormat(part: 'key' | 'value', sample: readonly Run[]): UsualFormat {
  const runs = sample.filter(run => run.length > 0)
  const validExample = findValidExample(part, runs.flat())
  if (validExample !== undefined) return decideWithSchema(runs, { ...validExample, avroEncoding: findAvroEncoding(runs) })
  if (isMostlyJson(runs)) return { kind: 'json' }
  const seemsToUseSchemas = isDominant(runs, hasSchemaId) || startsWithSchemaIds(runs)
  // No part is known to match its schema. If that is because the registry is down, the format is unknown, for the reason that a part gives.
  const registryFailure = seemsToUseSchemas ? runs.flat().find(it => it.kind === 'unknown') : undefined
  return registryFailure ?? { kind: 'any' }
}

/** Returns the newest key or value that matches its schema, preferably one of the topic's own subject. */
function findValidExample(part: 'key' | 'value', allParts: Run): ValidFramed | undefined {
  const validParts = allParts.filter(it => it.kind === 'framed')
  // Binary keys often start like a schema id, and some of them then decode by chance. So valid keys must outnumber broken ones.
  const mayBeChance = part === 'key' && validParts.length <= count(allParts, it => it.kind === 'broken-framed')
  if (mayBeChance) return undefined
  return validParts.findLast(it => it.subject !== undefined) ?? validParts.at(-1)
}

/** Consumers expect binary Avro by default. JSON must prevail from the start, or a faulty producer's burst would hide its own poison. */
function findAvroEncoding(runs: readonly Run[]): AvroEncoding | undefined {
  const encodings = runs.map(run => run.flatMap(it => (it.kind === 'framed' ? (it.avroEncoding ?? []) : [])))
  const oldest = encodings.find(run => run.length > 0)
  if (oldest === undefined) return undefined
  return [oldest, encodings.flat()].every(run => count(run, it => it === 'JSON') > run.length / 2) ? 'JSON' : 'binary'
}

/** Decides for a topic in which at least one part matches its schema. Returning `validExample` makes its schema type the usual format. */
function decideWithSchema(runs: readonly Run[], validExample: ValidFramed): UsualFormat {
  if (isDominant(runs, hasSchemaId)) return validExample
  const partlyFramed = { kind: 'partly-framed', avroEncoding: validExample.avroEncoding } as const
  const usesTopicSubject = validExample.subject !== undefined
  if (usesTopicSubject) {
    // If the oldest records have a schema id, consumers expect one, however many records without it have followed.
    if (startsWithSchemaIds(runs)) return validExample
    if (isMostlyValid(runs.flat())) return validExample
    // If only the newest records have one, the topic may be moving to a schema. Neither its old nor its new records are wrong then.
    if (endsWithSchemaIds(runs)) return partlyFramed
  }
  return isMostlyJson(runs) ? { kind: 'json' } : partlyFramed
}

const startsWithSchemaIds = (runs: readonly Run[]): boolean => isUniform(runs[0] ?? [], hasSchemaId)
const endsWithSchemaIds = (runs: readonly Run[]): boolean => isUniform(runs.at(-1) ?? [], hasSchemaId)
const isMostlyValid = (allParts: Run): boolean => count(allParts, it => it.kind === 'framed') > allParts.length * majorityShare

/** Broken JSON counts too, as long as some of it is valid. */
const isMostlyJson = (runs: readonly Run[]): boolean =>
  runs.flat().some(it => it.kind === 'json') && isDominant(runs, looksLikeJson)

/**
 * Whether the whole sample, or three quarters of its runs, are uniform. A faulty producer writes a burst, which spoils only one run,
 * while a topic that mixes formats does so in all of them.
 */
export function isDominant<Part>(runs: readonly (readonly Part[])[], test: (it: Part) => boolean): boolean {
  if (isUniform(runs.flat(), test)) return true
  const uniformRuns = runs.filter(run => isUniform(run, test))
  return uniformRuns.length >= runs.length * majorityShare
}

/** Whether nearly all parts pass the test. */
function isUniform<Part>(run: readonly Part[], test: (it: Part) => boolean): boolean {
  const exceptionCount = run.length - count(run, test)
  return exceptionCount <= countAllowedExceptions(run.length)
}

/** A tenth of a long run may differ. Shorter runs get a larger share: 2 of 10 parts, 3 of 20, and 5 of 50. */
export function countAllowedExceptions(runLength: number): number {
  if (runLength <= 15) return runLength / 5
  if (runLength <= 30) return 3
  return runLength / 10
}

const count = <Part>(run: readonly Part[], test: (it: Part) => boolean): number => run.filter(test).length
