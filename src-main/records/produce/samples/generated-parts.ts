// Generates the keys or values of a run, which produces many records, as random JSON that matches their schema in the registry.
import { badInput } from '../../../base/failures.ts'
import { seededRandom } from '../../../base/random.ts'
import type { PartEncoders, TypedPart } from '../encode-record.ts'
import { SampleValues } from './sample-values.ts'
import { createSampleGenerator, type SampleGenerator } from './schema-sample.ts'

/** A run with a seed must not depend on the clock, so its times are relative to this one. */
const seededNowMs = Date.UTC(2026, 0, 1)

export interface GeneratedPart {
  readonly name: 'key' | 'value'
  /** The key or value as the user entered it, with the chosen subject. */
  readonly typed: TypedPart | null
  /** Null gives different values each time, with recent times. */
  readonly seed: number | null
}

/**
 * Returns a function that generates the JSON for the key or value of each next record, from the schema that will encode it. This function
 * and the returned one throw BAD_INPUT with the reason.
 */
export function startGenerating(part: GeneratedPart, encoders: PartEncoders | undefined): (nowMs: number) => string {
  return createSequence(part, loadGenerator(part, encoders))
}

/** Returns the first values of a run with the same seed, as they will be shown. */
export function previewGenerated(part: GeneratedPart, encoders: PartEncoders, count: number, nowMs: number): string[] {
  const generator = loadGenerator(part, encoders)
  const next = createSequence(part, generator)
  return Array.from({ length: count }, () => next(nowMs)).map(text => withBadInput(part, () => generator.normalize(text)))
}

function loadGenerator(part: GeneratedPart, encoders: PartEncoders | undefined): SampleGenerator {
  const { name, typed } = part
  const schema = typed?.encoding === 'registry' ? encoders?.registeredSchema?.(typed) : undefined
  if (schema === undefined)
    throw badInput(`the ${name} cannot be generated without a schema`, 'Choose a subject of the registry.')
  return withBadInput(part, () => createSampleGenerator(schema, typed?.message))
}

function createSequence(part: GeneratedPart, generator: SampleGenerator): (nowMs: number) => string {
  const { name, seed } = part
  // Keys invert the seed to get random numbers of their own, so that a change to the key's schema does not change the values.
  const random = seed === null ? Math.random : seededRandom(name === 'key' ? ~seed : seed)
  return nowMs => {
    const values = new SampleValues({ nowMs: seed === null ? nowMs : seededNowMs, contentRandom: random, shapeRandom: random })
    return withBadInput(part, () => generator.generate(values))
  }
}

function withBadInput<T>({ name }: GeneratedPart, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw badInput(`the ${name} cannot be generated: ${(error as Error).message}`, 'Use a template instead.')
  }
}
