import { useLatest } from '../../bridge/use-stream.ts'
import { Select } from '../../widgets/controls/select.tsx'
import { texts } from '../texts.ts'

interface CustomDecoderSelectProps {
  /** `key` or `value`. */
  readonly part: string
  readonly value: string
  readonly onChange: (name: string) => void
}

/** Selects the custom decoder whose `encode` function serializes a key or value. */
export function CustomDecoderSelect({ part, value, onChange }: CustomDecoderSelectProps) {
  const { data: files } = useLatest('decoders.watch', undefined)
  if (files === undefined) return null
  if (files.length === 0) return <span className="warn">{texts.decoders.noCustom}</span>
  const options = files.map(({ name }) => ({ value: name, label: name }))
  return <Select label={texts.decoders.customFor(part)} value={value} options={options} onChange={onChange} />
}
