// The options of the Produce form for sending many records at once: their defaults, their validation, and the request built from them.
import type { InputOf } from '../../../src-main/contract/contract.ts'
import { partInput, type PartField } from './fields/part-field.ts'
import type { ProduceForm } from './produce-form.ts'
import { parseCount, type ParsedNumber, parseRecordRate, parseWholeNumber } from '../../../src-main/shared/text/typed-number.ts'
import { texts } from './texts.ts'

/** How the transaction around the records ends. With `ask`, the user decides after they have been produced. */
export type TransactionChoice = 'none' | 'commit' | 'abort' | 'ask'

export type KeyOrValue = 'key' | 'value'

/** The options for producing many records, as typed. */
export interface BulkOptions {
  readonly count: string
  /** Records per second. Empty for no limit. */
  readonly rate: string
  readonly transaction: TransactionChoice
  /** The path of a file, or empty. Each line of the file becomes one record. */
  readonly file: string
  /** Makes the random values repeatable. */
  readonly seed: string
  /** The parts of each record (key or value) to generate from their schema, if they have one. */
  readonly generate: readonly KeyOrValue[]
}

export const defaultBulkOptions: BulkOptions = {
  count: '1000',
  rate: '100',
  transaction: 'none',
  file: '',
  seed: '',
  generate: [],
}

const countMax = 1_000_000_000
const ratePerSecondMin = 0.01
const ratePerSecondMax = 1_000_000
/** The seed is an unsigned 32-bit integer. */
const seedMax = 4_294_967_295

export interface OptionProblems {
  readonly count?: string
  readonly rate?: string
  readonly seed?: string
}

/** Returns an error message for each invalid field. An ambiguous number gets the parser's own explanation. */
export function optionProblems({ count, rate, seed, file }: BulkOptions): OptionProblems {
  const parsedCount = parseCount(count)
  const parsedRate = parseRecordRate(rate)
  const parsedSeed = parseWholeNumber(seed)
  const sendsWholeFile = count.trim() === '' && file.trim() !== ''
  const isCountValid = sendsWholeFile || isBetween(parsedCount, 1, countMax)
  const isRateValid = rate.trim() === '' || isBetween(parsedRate, ratePerSecondMin, ratePerSecondMax)
  const isSeedValid = seed.trim() === '' || isBetween(parsedSeed, 0, seedMax)
  return {
    ...(isCountValid ? {} : { count: parsedCount.ambiguity ?? texts.run.badCount }),
    ...(isRateValid ? {} : { rate: parsedRate.ambiguity ?? texts.run.badRate }),
    ...(isSeedValid ? {} : { seed: parsedSeed.ambiguity ?? texts.run.badSeed }),
  }
}

type ProduceManyOptions = Pick<InputOf<'records.produceMany'>, 'count' | 'ratePerSecond' | 'transaction' | 'file' | 'seed'>

export const toProduceManyOptions = ({ count, rate, transaction, file, seed }: BulkOptions): ProduceManyOptions => ({
  count: parseCount(count).value ?? null,
  ratePerSecond: parseRecordRate(rate).value ?? null,
  transaction: transaction === 'none' ? null : { outcome: transaction },
  file: file.trim() === '' ? null : file.trim(),
  seed: parseWholeNumber(seed).value ?? null,
})

/** Lists the parts (key, value) for which the user has chosen a subject in the schema registry. Only those can be generated. */
export const listSchemaParts = (form: ProduceForm): KeyOrValue[] =>
  (['key', 'value'] as const).filter(
    name => !form[name].isNull && form[name].encoding === 'registry' && form[name].subject !== '',
  )

/**
 * Builds the request's input for a part that is generated, which needs only the schema. So the typed text is dropped, and so is
 * `original`, which the part has if the form was filled from an existing record.
 */
export function toSchemaChoice(part: PartField): ReturnType<typeof partInput> {
  const { original: _original, ...partWithoutOriginal } = part
  return partInput({ ...partWithoutOriginal, text: '' })
}

const isBetween = ({ value }: ParsedNumber, min: number, max: number): boolean =>
  value !== undefined && value >= min && value <= max
