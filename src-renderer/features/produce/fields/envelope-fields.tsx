// Controls of the produce form for a key or value (a "part") that uses a registry schema. An "envelope" is how a record names its schema,
// such as Confluent's magic byte and schema id. A part that was copied from an existing record has that record's envelope and version.
import { describeEnvelope } from '../../../../src-main/contract/envelope.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { Select } from '../../../widgets/controls/select.tsx'
import type { PartField } from './part-field.ts'
import { texts } from '../texts.ts'

interface PartVersionSelectProps {
  readonly connection: string
  readonly label: string
  readonly part: PartField
  readonly onChange: (part: PartField) => void
}

/** Chooses a version of a subject that has several. */
export function PartVersionSelect({ connection, label, part, onChange }: PartVersionSelectProps) {
  const { data } = useCall('registry.subject', { connection, subject: part.subject })
  const liveVersions = data?.versions.filter(entry => !entry.isDeleted).map(entry => entry.version) ?? []
  const latestVersion = liveVersions.at(-1)
  const chosenVersion = part.version ?? part.envelope?.version ?? latestVersion
  if (chosenVersion === undefined) return null
  // The version of a copied record is offered even if it has been deleted since.
  const versions = [...new Set([...liveVersions, chosenVersion])].sort((a, b) => b - a)
  if (versions.length < 2) return null
  const options = versions.map(version => ({
    value: String(version),
    label: texts.schemas.version(version),
    ...(version === latestVersion && { hint: texts.schemas.latest }),
  }))
  return (
    <Select
      label={label}
      value={String(chosenVersion)}
      options={options}
      onChange={version => onChange({ ...part, version: Number(version) })}
    />
  )
}

/** Says which envelope the part will be sent with, or why it can only be edited as bytes. */
export function EnvelopeNote({ part: { isNull, encoding, envelope, whyBytes: bytesOnlyReason } }: { readonly part: PartField }) {
  if (isNull) return null
  if (envelope !== undefined) return <p className="muted">{texts.schemas.sentAs(describeEnvelope(envelope))}</p>
  if (bytesOnlyReason === undefined || encoding !== 'base64') return null
  return <p className="warn">{texts.schemas.onlyBytes(bytesOnlyReason)}</p>
}
