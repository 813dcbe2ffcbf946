import { useState } from 'react'
import { Checkbox } from '../../widgets/controls/fields.tsx'

interface EncodeChoiceProps {
  /** The topic's format, while a preview offers it. */
  readonly encodeAs: string | undefined
  readonly checked: boolean
  readonly onChange: (checked: boolean) => void
}

/** Offers to encode the text of many records like the records of their target topic. */
export function EncodeChoice({ encodeAs, checked, onChange }: EncodeChoiceProps) {
  // Once the box is checked, the preview no longer offers the format, so its name must be remembered.
  const [acceptedFormat, setAcceptedFormat] = useState(encodeAs)
  const formatName = encodeAs ?? (checked ? acceptedFormat : undefined)
  if (formatName === undefined) return null
  const change = (isChecked: boolean) => {
    setAcceptedFormat(formatName)
    onChange(isChecked)
  }
  return <Checkbox label={`Encode as ${formatName}`} checked={checked} onChange={change} />
}
