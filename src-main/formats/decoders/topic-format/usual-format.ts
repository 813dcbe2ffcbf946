/** Decides which format a topic's consumers expect, from a sample that doesn't depend on the records being viewed. */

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
function findFramedExample(part: 'key' | 'value', all: Window): ValidFramed | undefined {
  const valid = all.filter(it => it.kind === 'framed')
  // Binary keys often start like a schema id, and some of them then decode by chance.
  const isChance = part === 'key' && valid.length <= count(all, it => it.kind === 'broken-framed')
  if (isChance) return undefined
  return valid.findLast(it => it.subject !== undefined) ?? valid.at(-1)
}

/** `sample` has a window for each of several positions in the topic, oldest first. */
export function findUsualFormat(part: 'key' | 'value', sample: readonly Window[]): UsualFormat {
  const windows = sample.filter(window => window.length > 0)
  const all = windows.flat()
  const example = findFramedExample(part, all)
  const isMostlyFramed = isDominant(windows, isFramed)
  const startsFramed = isUniform(windows[0] ?? [], isFramed)
  if (example !== undefined && isMostlyFramed) return example
  if (example?.subject !== undefined) {
    // A topic that has had its subject from the start keeps it, however long a producer has been ignoring it.
    const isMostlyValid = count(all, it => it.kind === 'framed') > all.length * 0.75
    if (startsFramed || isMostlyValid) return example
    // The topic may be moving to a schema, so neither its old nor its new records are wrong.
    const endsFramed = isUniform(windows.at(-1) ?? [], isFramed)
    if (endsFramed) return { kind: 'partly-framed' }
  }
  if (all.some(it => it.kind === 'json') && isDominant(windows, isJson)) return { kind: 'json' }
  if (example !== undefined) return { kind: 'partly-framed' }
  if (!isMostlyFramed && !startsFramed) return { kind: 'any' }
  // The records seem to have schema ids, but none could be validated, perhaps because the registry is down.
  return all.find(it => it.kind === 'unknown') ?? { kind: 'any' }
}
