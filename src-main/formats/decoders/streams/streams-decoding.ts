// Decodes the keys and values of Kafka Streams topics. Streams wraps what the application serialized (the inner key or value) in
// bytes of its own. A layout, such as `windowed` or `outer-join`, says how. This file removes that wrapping, and passes the inner bytes
// to the inner decoding, which is the set of ordinary decoders (Avro, JSON and so on). A `part` is a key, a value or a header.
// A decoder choice can name both: `windowed-5m>avro` means a windowed key of 5 minutes around Avro.
// Example: the key "alice" + an 8-byte time is shown as the text alice together with the start of its window.
import type { StreamsLayout } from '../../../contract/decoders.ts'
import type { FormatHint } from '../../../contract/views/records.ts'
import { decodeFormatted } from '../decode.ts'
import type { DecodingChoice, InnerDecoding, Part, PartDecoding } from '../decoding.ts'
import { noShortcuts, unlessWrapped } from '../shortcuts.ts'
import { createTopicFormat, type TopicFormat } from '../topic-format/topic-format.ts'
import type { KeyedSample } from './guess-layout.ts'
import { decodeInner, decodeWhole, formatAsJson, formatPreview } from './streams-text.ts'
import { StreamsWrapping } from './streams-wrapping.ts'

type CreateInner = (choice: DecodingChoice, format: TopicFormat) => InnerDecoding

/**
 * Removes what Kafka Streams adds to keys and values, and leaves the rest to the inner decoding. Other bytes pass through.
 * `choice` has the decoders that the user chose. `format` has the sample of the topic from which `auto` guesses formats and layouts.
 */
export function createStreamsDecoding(choice: DecodingChoice, format: TopicFormat, createInner: CreateInner): PartDecoding {
  const wrapping = new StreamsWrapping(choice, format)
  const inner = createInner(wrapping.innerChoice, wrapping.createInnerFormat())
  return {
    needsSchemas: inner.needsSchemas,
    guessesKeys: inner.guessesKeys,
    numberSizes: inner.numberSizes,
    // Shortcuts are fast paths for scans. They expect unwrapped bytes, so they cannot be used for a wrapped part.
    shortcuts: {
      key: unlessWrapped(inner.shortcuts.key, () => wrapping.wrapsKeys),
      value: wrapping.wrapsValues ? noShortcuts : inner.shortcuts.value,
    },
    hints: () => listHints(wrapping, inner.hints()),
    async prepare(recordsToPrepare) {
      const records = [...recordsToPrepare]
      await wrapping.learn(records, sample => listDecodableKeys(sample, createInner(choice, createTopicFormat())))
      return await inner.prepare(wrapping.unwrapRecords(records))
    },
    loadNewestSchema: subject => inner.loadNewestSchema(subject),
    findSchemaProblem(part, record) {
      const problems = wrapping.unwrapRecords([record]).map(innerRecord => inner.findSchemaProblem(part, innerRecord))
      return problems.find(problem => problem !== undefined)
    },
    identifySchema(part, bytes, context) {
      if (!(part === 'key' ? wrapping.wrapsKeys : wrapping.wrapsValues)) return inner.identifySchema(part, bytes, context)
      // A join's value is a list of records from one side of the join. The first stands for all.
      const [first] = wrapping.unwrapRecords([{ key: null, value: null, headers: context.headers, [part]: bytes }])
      const innerBytes = first?.[part] ?? null
      return innerBytes === null ? undefined : inner.identifySchema(part, innerBytes, context)
    },
    // `preview`, `whole`, `text` and `compact` render a part in different forms. Each leaves a part that is not wrapped to `inner`.
    preview(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      const preview =
        unwrapped === undefined ? inner.preview(part, bytes, context) : formatPreview(unwrapped, bytes, inner, context)
      const hint = chooseHint(wrapping, part, preview.hint)
      const hasNewHint = hint !== undefined && hint !== preview.hint
      return hasNewHint ? { ...preview, hint } : preview
    },
    whole(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      return unwrapped === undefined ? inner.whole(part, bytes, context) : decodeWhole(unwrapped, bytes, inner, context)
    },
    text(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      if (unwrapped === undefined) return inner.text(part, bytes, context)
      return decodeFormatted(Buffer.from(formatAsJson(unwrapped, inner, context)), 'json')
    },
    compact(part, bytes, context) {
      const unwrapped = wrapping.unwrap(part, bytes)
      return unwrapped === undefined ? inner.compact(part, bytes, context) : formatAsJson(unwrapped, inner, context)
    },
    // Returns the byte range of each field, for the hex view. For a wrapped part, it returns the reason why the ranges are unknown.
    spans: (part, bytes, context) =>
      wrapping.unwrap(part, bytes) === undefined ? inner.spans(part, bytes, context) : 'it is in a format of Kafka Streams',
    isBinary: (part, bytes, context) => wrapping.unwrap(part, bytes) !== undefined || inner.isBinary(part, bytes, context),
    isHexDump: (part, bytes, context) => wrapping.unwrap(part, bytes) === undefined && inner.isHexDump(part, bytes, context),
    // An export writes the raw bytes of an unreadable part. A wrapped part needs that, because an import could not rebuild it from JSON.
    isUnreadable: (part, bytes, context) =>
      wrapping.unwrap(part, bytes) !== undefined || inner.isUnreadable(part, bytes, context),
    // Returns the texts by which a search can match a wrapped key: the inner key alone, and the key as it is shown in a row.
    listKeyForms(bytes, context) {
      const key = wrapping.unwrapKey(bytes)
      if (key === undefined) return undefined
      const innerText = decodeInner('key', key.inner, inner, context).text
      const rowText = formatPreview(key, bytes, inner, context).text
      return [innerText, rowText]
    },
  }
}

/** Returns the sampled keys that an ordinary decoder can read without unwrapping. A key that none can read gets the decoder `hex`. */
async function listDecodableKeys(sample: readonly KeyedSample[], plainDecoding: InnerDecoding): Promise<KeyedSample[]> {
  await plainDecoding.prepare(sample)
  return sample.filter(it => plainDecoding.preview('key', it.key, it).decoder !== 'hex')
}

/** A hint tells the user that a guessed format is doubtful, and offers other decoders. A key and a value get at most one each. */
function listHints(wrapping: StreamsWrapping, innerHints: readonly FormatHint[]): FormatHint[] {
  return (['key', 'value'] as const).flatMap(part => {
    const innerHint = innerHints.find(it => it.part === part)
    return chooseHint(wrapping, part, innerHint) ?? []
  })
}

/** For a wrapped part, a hint about the inner bytes takes precedence. For any other part, a hint about its possible layout does. */
function chooseHint(wrapping: StreamsWrapping, part: Part, innerHint: FormatHint | undefined): FormatHint | undefined {
  const layout = wrapping.findLayout(part)
  if (innerHint !== undefined && layout !== undefined) return prependLayout(layout, innerHint)
  return wrapping.findLayoutHint(part) ?? innerHint
}

/** The inner decoding's hint offers decoders for the inner bytes. A full choice needs the layout too: `int64` becomes `windowed>int64`. */
const prependLayout = (layout: StreamsLayout, hint: FormatHint): FormatHint => ({
  ...hint,
  current: `${layout}>${hint.current}`,
  choices: hint.choices.map(choice => `${layout}>${choice}` as const),
})
