// Buttons and menu entries that open the dialog for resetting a consumer group's offset, so that it skips or replays a record.
import { create } from 'zustand'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { Button, type ButtonProps } from '../../widgets/controls/button.tsx'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { useReadOnlyReason } from '../cluster/connections.ts'
import { texts } from '../texts.ts'
import type { RecordId } from './compare-pair.ts'

const words = texts.recordReset

export type RecordResetKind = 'skip' | 'replay'

/** A request to move one group's offset in one partition: past a record, or back to it. */
export interface RecordReset extends RecordId {
  readonly kind: RecordResetKind
  /** If absent, the dialog offers the groups of the topic. */
  readonly group?: string | undefined
  /** True if the app's diagnosis only suspects that this record blocks the group, because the group keeps fetching its offset. */
  readonly isSuspected?: boolean
}

/** The request whose dialog is open, or null. */
export const useRecordReset = create<{ readonly request: RecordReset | null }>(() => ({ request: null }))

/** Opens the dialog, or closes it for null. No offset changes until the user confirms. */
export const showRecordReset = (request: RecordReset | null): void => useRecordReset.setState({ request })

export const recordResetEntries = (record: RecordId, readOnlyReason: string | undefined): MenuEntry[] =>
  (['skip', 'replay'] as const).map(kind => ({
    label: chooseLabel(kind),
    disabledReason: readOnlyReason,
    run: () => showRecordReset({ ...record, kind }),
  }))

interface RecordResetButtonProps extends RecordReset, Pick<ButtonProps, 'tone' | 'className'> {
  /** Shows only the verb, for a button next to the group's name. */
  readonly isShort?: boolean
}

/** `Skip for this group…` or `Replay from here…`. */
export function RecordResetButton({ tone = 'plain', className, isShort = false, ...request }: RecordResetButtonProps) {
  const readOnlyReason = useReadOnlyReason(request.connection)
  const label = chooseLabel(request.kind, request.group)
  return (
    <Button
      tone={tone}
      className={className}
      aria-label={label}
      disabledReason={readOnlyReason}
      onClick={() => showRecordReset(request)}
    >
      {isShort ? words.short[request.kind] : label}
    </Button>
  )
}

function chooseLabel(kind: RecordResetKind, group?: string): string {
  if (kind === 'replay') return words.replay
  return group === undefined ? words.skipForAny : words.skip
}

interface PoisonRecordButtonProps {
  readonly connection: string
  readonly finding: Finding | null | undefined
  readonly kind: RecordResetKind
  /** The group whose page shows the finding. Several groups can share one finding. */
  readonly group?: string
}

/** The button for a finding (a diagnosed problem) that a poison record is blocking a group. Renders nothing for other findings. */
export function PoisonRecordButton({ connection, finding, kind, group }: PoisonRecordButtonProps) {
  if (finding?.id !== 'poison-record' || finding.about.kind !== 'clients') return null
  const record = finding.about.records?.[0]
  const onlyGroup = finding.groups.length === 1 ? finding.groups[0] : undefined
  return record && <RecordResetButton {...record} connection={connection} kind={kind} group={group ?? onlyGroup} isSuspected />
}
