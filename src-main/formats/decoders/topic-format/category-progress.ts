// To guess the format of a topic's keys or values, the app samples them by *category*: all values of one size, such as 8 bytes, or all
// that may be text in another encoding than UTF-8. This file decides for how long each category is sampled:
// 1. Sampling stops after 16 distinct values, or after 200 values in all.
// 2. If the guess is uncertain, the category gets one *recheck*: sampling resumes, so that the topic's oldest records can be added.
import type { Category } from './category-sampler.ts'
import { type FixedSize, fixedSizes } from './guess-fixed-size.ts'

const distinctValuesMax = 16
const valuesPerCategoryMax = 200

/** A set of sizes, in which bit N stands for N bytes. It is a bit mask, because every record of a scan is tested against it. */
export type SizeMask = number
const fixedSizeMax = 16

export const toSizeMask = (sizes: readonly FixedSize[]): SizeMask => sizes.reduce<SizeMask>((mask, size) => mask | (1 << size), 0)

export const isInSizeMask = (mask: SizeMask, sizeBytes: number): boolean =>
  sizeBytes <= fixedSizeMax && (mask & (1 << sizeBytes)) !== 0

export class CategoryProgress {
  /** These two fields say which categories are still being sampled. At first, all are. */
  sizesBeingSampled: SizeMask = toSizeMask(fixedSizes)
  isSamplingEncodedText = true
  readonly #valueCounts = new Map<Category, number>()
  readonly #rechecks = new Map<Category, 'pending' | 'done'>()

  /** Returns how many values of the category have been sampled, including repeated ones. */
  countValues(category: Category): number {
    return this.#valueCounts.get(category) ?? 0
  }

  noteSampledValue(category: Category): void {
    const count = this.countValues(category) + 1
    this.#valueCounts.set(category, count)
    if (count === valuesPerCategoryMax) this.#stop(category)
  }

  /** Called after each guess. It checks the total count again, because a recheck may have resumed sampling beyond that limit. */
  stopIfEnough(category: Category, distinctCount: number): void {
    if (distinctCount >= distinctValuesMax || this.countValues(category) >= valuesPerCategoryMax) this.#stop(category)
  }

  /** Does nothing if the category has had its recheck already. */
  requestRecheck(category: Category): void {
    if (!this.#rechecks.has(category)) this.#rechecks.set(category, 'pending')
  }

  isRecheckPending(category: Category): boolean {
    return this.#rechecks.get(category) === 'pending'
  }

  startRecheck(category: Category): void {
    this.#rechecks.set(category, 'done')
    this.#resume(category)
  }

  #stop(category: Category): void {
    if (category === 'encoded-text') this.isSamplingEncodedText = false
    else this.sizesBeingSampled &= ~(1 << category)
  }

  #resume(category: Category): void {
    if (category === 'encoded-text') this.isSamplingEncodedText = true
    else this.sizesBeingSampled |= 1 << category
  }
}
