// The presets and slider values of the producer lab, which shows how a producer's settings affect batching and throughput.
import type { InputOf } from '../../../../src-main/contract/contract.ts'

export type ProducerLabInput = InputOf<'labs.produce'>

/** Slow enough to see every record. */
export const slowSettings: ProducerLabInput = {
  recordsPerSecond: 10,
  recordBytes: 200,
  keys: 'many',
  batchSize: 1_000,
  lingerMs: 2_000,
  compression: 'none',
  acks: 'all',
  inFlightMax: 5,
  isIdempotent: true,
  partitioner: 'byKey',
  // The lab delays each broker response by this much, to simulate network latency.
  answerDelayMs: 500,
}

/** Kafka's default settings, at a high record rate. */
const busySettings: ProducerLabInput = {
  ...slowSettings,
  recordsPerSecond: 2_000,
  batchSize: 16_384,
  lingerMs: 5,
  answerDelayMs: 0,
}

/** Combinations of settings that are worth comparing. */
export const presets = {
  slow: slowSettings,
  hurried: { ...busySettings, lingerMs: 0 },
  lingering: { ...busySettings, lingerMs: 100 },
  distant: { ...busySettings, recordsPerSecond: 1_000, batchSize: 2_000, inFlightMax: 1, answerDelayMs: 100 },
} as const satisfies Record<string, ProducerLabInput>
export type Preset = keyof typeof presets

export const findPreset = (settings: ProducerLabInput): Preset | undefined =>
  (Object.keys(presets) as Preset[]).find(name => isSame(presets[name], settings))

const isSame = (one: ProducerLabInput, other: ProducerLabInput): boolean =>
  (Object.keys(one) as (keyof ProducerLabInput)[]).every(name => one[name] === other[name])

/** Each slider's values: round numbers, spaced more closely where a small change matters. */
export const sliderSteps = {
  recordsPerSecond: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000],
  recordBytes: [50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000],
  batchSize: [0, 200, 500, 1_000, 2_000, 4_096, 8_192, 16_384, 32_768, 65_536, 131_072, 262_144, 524_288, 1_000_000],
  lingerMs: [0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000],
  inFlightMax: [1, 2, 3, 4, 5],
  answerDelayMs: [0, 10, 20, 50, 100, 200, 500, 1_000, 2_000],
} as const satisfies Partial<Record<keyof ProducerLabInput, readonly number[]>>
export type SliderName = keyof typeof sliderSteps

/** Returns the index of the nearest step. */
export const nearestStepIndex = (steps: readonly number[], value: number): number =>
  steps.reduce((best, step, index) => (Math.abs(step - value) < Math.abs((steps[best] as number) - value) ? index : best), 0)
