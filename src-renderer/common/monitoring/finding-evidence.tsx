import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { formatSeekPosition } from '../../../src-main/shared/seek/seek-target.ts'
import { LinkedPositions } from '../../navigation/position-link.tsx'

interface FindingEvidenceProps {
  readonly connection: string
  readonly finding: Finding
  /** By default, the finding's own evidence. */
  readonly text?: string
}

/** Links the records that a finding is about. If the text names none of them, the first is added. */
export function FindingEvidence({ connection, finding: { about, evidence }, text = evidence }: FindingEvidenceProps) {
  const records = 'records' in about ? (about.records ?? []) : []
  const [first] = records
  const isNamed = first === undefined || records.some(record => text.includes(formatSeekPosition(record)))
  const fullText = isNamed ? text : `${text} See ${formatSeekPosition(first)}.`
  return <LinkedPositions connection={connection} text={fullText} positions={records} />
}
