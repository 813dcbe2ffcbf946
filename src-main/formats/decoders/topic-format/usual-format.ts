// Decides which format a topic's consumers expect, from a sample that doesn't depend on the records being viewed.
// A "part" is a key or a value, and it is "framed" if it has a schema id. The sample consists of "windows": runs of neighbouring
// records from several positions in the topic.
// Example: three windows of JSON and one window of plain text give the usual format `json`.

export type UsualFormat =
  | { readonly kind: 'json' }
  /** With a schema id. `subject` is set if sampled records use the subject that is named after the topic. */
  | { readonly kind: 'framed'; readonly type: SchemaType; readonly subject: string | undefined }
  /** Some records have a schema id, and others don't. */
  | { readonly kind: 'partly-framed' }
  /** Text, binary data, a mixture or nothing at all. */
  | { readonly kind: 'any' }
  | { readonly kind: 'unknown'; readonly reason: string }

type SchemaType = 'AVRO' | 'PROTOBUF' | 'JSON'

/** What one key or value is, judged on its own. */
export type PartClass =
  | { readonly kind: 'json' | 'broken-json' | 'broken-framed' | 'other' }
  | { readonly kind: 'framed'; readonly type: SchemaType; readonly subject: string | undefined }
  /** It has a schema id, but the registry could not be queried. */
  | { readonly kind: 'unknown'; readonly reason: string }

/** The classes of neighbouring records, without null and empty ones. */
type Window = readonly PartClass[]
type ClassTest = (it: PartClass) => boolean

const isFramed: ClassTest = ({ kind }) => kind === 'framed' || kind === 'broken-framed' || kind === 'unknown'
const isJson: ClassTest = ({ kind }) => kind === 'json' || kind === 'broken-json'

const count = <Part>(window: readonly Part[], test: (it: Part) => boolean): number => window.filter(test).length

/** Whether nearly all parts pass the test. A tenth may fail; in a small window, up to three may, but no more than a fifth. */
function isUniform<Part>(window: readonly Part[], test: (it: Part) => boolean): boolean {
  const { length } = window
  const exceptionsMax = Math.max(length / 10, Math.min(3, length / 5))
  return length - count(window, test) <= exceptionsMax
}

/**
 * Whether the whole sample, or three quarters of its windows, are uniform. A faulty producer writes a burst, which spoils only one window,
 * while a topic that mixes formats does so in all of them.
 */
export function isDominant<Part>(windows: readonly (readonly Part[])[], test: (it: Part) => boolean): boolean {
  if (isUniform(windows.flat(), test)) return true
  const uniformWindows = windows.filter(window => isUniform(window, test))
  return uniformWindows.length >= windows.length * 0.75
}

type ValidFramed = Extract<PartClass, { kind: 'framed' }>

/** Returns the newest part that matches its schema, preferably one of the topic's own subject. */
function findFramedExample(part: 'key' | 'value', allParts: Window): ValidFramed | undefined {
  const validParts = allParts.filter(it => it.kind === 'framed')
  // Binary keys often start like a schema id, and some of them then decode by chance.
  const mayBeChance = part === 'key' && validParts.length <= count(allParts, it => it.kind === 'broken-framed')
  if (mayBeChance) return undefined
  return validParts.findLast(it => it.subject !== undefined) ?? validParts.at(-1)
}

/** `sample` has a window for each of several positions in the topic, oldest first. */
export function findUsualFormat(part: 'key' | 'value', sample: readonly Window[]): UsualFormat {
  const windows = sample.filter(window => window.length > 0)
  const allParts = windows.flat()
  const framedExample = findFramedExample(part, allParts)
  const isMostlyFramed = isDominant(windows, isFramed)
  const startsFramed = isUniform(windows[0] ?? [], isFramed)
  if (framedExample !== undefined && isMostlyFramed) return framedExample
  const usesTopicSubject = framedExample?.subject !== undefined
  if (usesTopicSubject) {
    // If the oldest records have a schema id, consumers expect one, however many records without it have followed.
    const isMostlyValid = count(allParts, it => it.kind === 'framed') > allParts.length * 0.75
    if (startsFramed || isMostlyValid) return framedExample
    // The topic may be moving to a schema, so neither its old nor its new records are wrong.
    const endsFramed = isUniform(windows.at(-1) ?? [], isFramed)
    if (endsFramed) return { kind: 'partly-framed' }
  }
  if (allParts.some(it => it.kind === 'json') && isDominant(windows, isJson)) return { kind: 'json' }
  if (framedExample !== undefined) return { kind: 'partly-framed' }
  if (!isMostlyFramed && !startsFramed) return { kind: 'any' }
  // The records seem to have schema ids, but none could be validated, perhaps because the registry is down.
  return allParts.find(it => it.kind === 'unknown') ?? { kind: 'any' }
}
