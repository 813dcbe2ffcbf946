import type { InputOf } from '../../../src-main/contract/contract.ts'
import { useRemembered } from '../../preferences/use-remembered.ts'
import { findDecoderInfo, formatWindowSize, parseStreamsChoice, streamsLayouts } from '../../../src-main/contract/decoders.ts'

export type DecoderChoice = NonNullable<InputOf<'records.detail'>['valueDecoder']>

/** The chosen decoders of a topic. */
export interface DecoderChoices {
  readonly key: DecoderChoice
  readonly value: DecoderChoice
}

const automatic: DecoderChoices = { key: 'auto', value: 'auto' }

const isDecoderChoices = (value: unknown): value is DecoderChoices =>
  typeof value === 'object' &&
  value !== null &&
  'key' in value &&
  'value' in value &&
  typeof value.key === 'string' &&
  typeof value.value === 'string'

export const decodersKey = (connection: string, topic: string): string => `decoders.${connection}.${topic}`.slice(0, 200)

/** A topic's decoders. They are shared by all its views and persist across restarts. */
export const useDecoderChoices = (
  connection: string,
  topic: string,
): readonly [DecoderChoices, (choices: DecoderChoices) => void] =>
  useRemembered(decodersKey(connection, topic), automatic, isDecoderChoices)

/**
 * Returns the title of a decoder. Its name may be a chain of steps that are separated by `>`, such as `base64>gunzip>json`. The first step
 * may unwrap a format of Kafka Streams, optionally with a window size, as in `windowed-5m>auto`.
 */
export function decoderTitle(name: string): string {
  const streamsStep = parseStreamsChoice(name)
  if (streamsStep === undefined) return name.split('>').map(formatStep).join(' › ')
  const { layout, sizeMs, rest: remainingSteps } = streamsStep
  const title = sizeMs === undefined ? streamsLayouts[layout] : `${streamsLayouts[layout]} (${formatWindowSize(sizeMs)})`
  return remainingSteps === 'auto' ? title : `${title} › ${decoderTitle(remainingSteps)}`
}

const formatStep = (step: string): string =>
  step === 'auto' ? 'Automatic' : (findDecoderInfo(step)?.title ?? step.replace(/^(schema|custom):/, ''))
