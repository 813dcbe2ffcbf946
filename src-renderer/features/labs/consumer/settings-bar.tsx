import { labAssignors } from '../../../../src-main/contract/lab-choices.ts'
import { Checkbox } from '../../../widgets/fields.tsx'
import { Select } from '../../../widgets/select.tsx'
import { LabBar } from '../lab-bar.tsx'
import { texts } from './texts.ts'
import type { LabRun, LabSettings } from './use-lab-run.ts'

const partitionCounts = [1, 2, 3, 4, 6, 8, 12, 16, 24, 36, 48, 60]
const memberCounts = [1, 2, 3, 4, 5, 6, 8, 10, 15, 20]

/** Changing one of these settings starts a new run, because an existing group cannot change them. */
export function SettingsBar({ run }: { readonly run: LabRun }) {
  const { settings } = run
  const change = (some: Partial<LabSettings>) => run.start({ ...settings, ...some })
  return (
    <LabBar place={texts.title}>
      <Select
        label={texts.protocol}
        value={settings.protocol}
        options={(['classic', 'consumer'] as const).map(value => ({ value, label: texts.protocols[value] }))}
        onChange={protocol => change({ protocol, assignor: labAssignors[protocol][0] })}
      />
      <Select
        label={texts.assignor}
        value={settings.assignor}
        options={labAssignors[settings.protocol].map(value => ({ value, label: value }))}
        onChange={assignor => change({ assignor })}
      />
      <Select
        label={texts.partitions}
        value={String(settings.partitions)}
        options={partitionCounts.map(count => ({ value: String(count), label: texts.partitionCount(count) }))}
        onChange={partitions => change({ partitions: Number(partitions) })}
      />
      <Select
        label={texts.members}
        value={String(settings.members)}
        options={memberCounts.map(count => ({ value: String(count), label: texts.memberCount(count) }))}
        onChange={members => change({ members: Number(members) })}
      />
      <Checkbox label={texts.isStatic} checked={settings.isStatic} onChange={isStatic => change({ isStatic })} />
    </LabBar>
  )
}
