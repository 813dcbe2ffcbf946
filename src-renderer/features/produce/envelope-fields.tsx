import { describeEnvelope } from '../../../src-main/contract/envelope.ts'
import { useCall } from '../../bridge/use-call.ts'
import { Select } from '../../widgets/controls/select.tsx'
import type { PartField } from './produce-form.ts'
import { texts } from './texts.ts'

interface PartVersionSelectProps {
  readonly connection: string
  readonly label: string
  readonly part: PartField
  readonly onChange: (part: PartField) => void
}

/** Chooses a version of a subject that has several. */
export function PartVersionSelect({ connection, label, part, onChange }: PartVersionSelectProps) {
  const { data } = useCall('registry.subject', { connection, subject: part.subject })
  const present = data?.versions.filter(entry => !entry.isDeleted).map(entry => entry.version) ?? []
  const chosen = part.version ?? part.envelope?.version ?? present.at(-1)
  const versions = chosen === undefined ? [] : [...new Set([...present, chosen])].sort((a, b) => b - a)
  if (versions.length < 2) return null
  const options = versions.map(version => ({
    value: String(version),
    label: texts.schemas.version(version),
    ...(version === present.at(-1) && { hint: texts.schemas.latest }),
  }))
  return (
    <Select
      label={label}
      value={String(chosen)}
      options={options}
      onChange={version => onChange({ ...part, version: Number(version) })}
    />
  )
}

/** Says how the part will be framed, or why it can only be edited as bytes. */
export function EnvelopeNote({ part: { isNull, encoding, envelope, whyBytes } }: { readonly part: PartField }) {
  if (isNull) return null
  if (envelope !== undefined) return <p className="muted">{texts.schemas.sentAs(describeEnvelope(envelope))}</p>
  return whyBytes !== undefined && encoding === 'base64' ? <p className="warn">{texts.schemas.onlyBytes(whyBytes)}</p> : null
}
