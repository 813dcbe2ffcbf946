import type { Preview, RecordRow } from '../../../../src-main/contract/views/records.ts'
import { decoderTitle } from '../../../common/decoders/decoder-choice.ts'
import { texts } from '../texts.ts'

/** How keys or values were decoded, and why. */
export interface DetectedFormat {
  readonly title: string
  readonly reason: string
}

export interface RowFormats {
  readonly key: DetectedFormat | null
  readonly value: DetectedFormat | null
}

/** The number of rows checked. Most topics have one format. */
const sampleRows = 50

/** Names the formats in a sample of the keys or values, the most frequent first, such as "JSON, Text". Null if the sample is empty. */
export function detectFormat(rows: readonly RecordRow[], part: 'key' | 'value'): DetectedFormat | null {
  const sample = samplePreviews(rows, part)
  const counts = new Map<string, number>()
  for (const { decoder } of sample) counts.set(decoder, (counts.get(decoder) ?? 0) + 1)
  const decoders = [...counts].toSorted((a, b) => b[1] - a[1]).map(([name]) => name)
  const [mostFrequent] = decoders
  if (mostFrequent === undefined) return null
  const reason = sample.find(({ decoder }) => decoder === mostFrequent)?.reason ?? ''
  const title = decoders.map(decoderTitle).join(', ')
  return { title, reason: texts.view.readAs(title, reason) }
}

/**
 * Returns the first decoded keys or values. Skips transaction markers, damaged rows, empty payloads, and poison pills, which lack the
 * topic's format. It stops early, because the live view passes thousands of rows ten times a second.
 */
function samplePreviews(rows: readonly RecordRow[], part: 'key' | 'value'): Preview[] {
  const sample: Preview[] = []
  for (const row of rows) {
    const isDataRecord = row.control === null && row.damage === undefined
    const preview = isDataRecord ? row[part] : null
    if (preview !== null && preview.decoder !== 'empty' && preview.poison === undefined) sample.push(preview)
    if (sample.length === sampleRows) break
  }
  return sample
}

export const detectFormats = (rows: readonly RecordRow[]): RowFormats => ({
  key: detectFormat(rows, 'key'),
  value: detectFormat(rows, 'value'),
})
