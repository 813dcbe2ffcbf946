import type { RecordToDecode } from './guess.ts'
import type { UsualFormat } from './usual-format.ts'

export type UsualFormats = Readonly<Record<'key' | 'value', UsualFormat>>

/** Runs of records from several positions in a topic, oldest first. */
export interface SpreadSample {
  readonly windows: readonly (readonly RecordToDecode[])[]
  /** The topic has so few records that the next ones may change its usual format. */
  readonly isProvisional: boolean
}

export interface SampleSource {
  readonly read: () => Promise<SpreadSample>
  readonly nowMs: () => number
}

const retryAfterMs = 5_000

function createUnknownFormats(reason: string): UsualFormats {
  const format = { kind: 'unknown', reason } as const
  return { key: format, value: format }
}

export const notSampled = createUnknownFormats('the topic was not sampled')

/**
 * Caches the formats that most keys and values of one topic have, so that the record pages and the inspector share one sample.
 * A known result never expires, unless the sample is provisional. An unknown one is retried after `retryAfterMs`.
 */
export class UsualFormatCache {
  readonly #source: SampleSource | undefined
  #formats: Promise<UsualFormats> | undefined
  #expiresAtMs = Number.POSITIVE_INFINITY

  constructor(source?: SampleSource) {
    this.#source = source
  }

  /** Returns the cached formats, or reads a sample and lets `decide` derive them from it. Never rejects. */
  load(decide: (windows: SpreadSample['windows']) => Promise<UsualFormats>): Promise<UsualFormats> {
    const source = this.#source
    if (source === undefined) return Promise.resolve(notSampled)
    if (this.#formats === undefined || source.nowMs() >= this.#expiresAtMs) this.#formats = this.#sample(source, decide)
    return this.#formats
  }

  async #sample({ read, nowMs }: SampleSource, decide: Parameters<UsualFormatCache['load']>[0]): Promise<UsualFormats> {
    this.#expiresAtMs = Number.POSITIVE_INFINITY
    try {
      const { windows, isProvisional } = await read()
      const formats = await decide(windows)
      if (formats.key.kind === 'unknown' || formats.value.kind === 'unknown') this.#expiresAtMs = nowMs() + retryAfterMs
      else if (isProvisional) this.#expiresAtMs = nowMs()
      return formats
    } catch (error) {
      this.#expiresAtMs = nowMs() + retryAfterMs
      return createUnknownFormats(`the topic could not be sampled: ${(error as Error).message}`)
    }
  }
}
