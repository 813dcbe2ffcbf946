import { parseStreamsChoice } from '../../../src-main/contract/decoders.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Banner } from '../../widgets/display/states.tsx'
import { texts } from '../texts.ts'
import { type DecoderChoice, decoderTitle, useDecoderChoices } from './decoder-choice.ts'

interface FormatHintsProps {
  readonly connection: string
  readonly topic: string
  readonly rows: readonly RecordRow[]
}

/** A choice with `>` is a chain, such as `gunzip>json`. The only chains in hints that don't decompress are those for Kafka Streams. */
const isDecompression = (choice: string): boolean => choice.includes('>') && parseStreamsChoice(choice) === undefined

/** Offers other decoders if the format of these rows is ambiguous, or if one of them would show more. */
export function FormatHints({ connection, topic, rows }: FormatHintsProps) {
  const [chosenDecoders, setChosenDecoders] = useDecoderChoices(connection, topic)
  return (['key', 'value'] as const).map(part => {
    // A row's hint applies to the whole topic, so one is enough. It names the `current` decoder and the alternative `choices`.
    const hint = rows.findLast(row => row[part]?.hint !== undefined)?.[part]?.hint
    if (hint === undefined || chosenDecoders[part] !== 'auto') return null
    const renderButton = (choice: DecoderChoice, label: string, tone?: 'quiet') => (
      <Button key={choice} {...(tone && { tone })} onClick={() => setChosenDecoders({ ...chosenDecoders, [part]: choice })}>
        {label}
      </Button>
    )
    const actions = [
      ...hint.choices.map(choice =>
        renderButton(choice, isDecompression(choice) ? texts.decoders.decompress : texts.decoders.showAs(decoderTitle(choice))),
      ),
      renderButton(hint.current, texts.decoders.keep(decoderTitle(hint.current)), 'quiet'),
    ]
    return (
      <Banner key={part} tone="info" actions={actions}>
        {hint.text}
      </Banner>
    )
  })
}
