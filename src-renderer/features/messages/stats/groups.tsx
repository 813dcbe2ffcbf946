import { useState } from 'react'
import { alignDecimals, formatGroup, listGroupFigures } from '../../../../src-main/shared/wording/stats-text.ts'
import type { Grouping } from '../../../../src-main/contract/views/stats.ts'
import { Select } from '../../../widgets/controls/select.tsx'
import type { Searching } from '../scan/use-search.ts'
import { texts } from './texts.ts'
import { Bars } from './top-values.tsx'
import styles from './stats.module.css'

/** One bar for each group, with a figure of the user's choice. */
export function Groups({ grouping, searching }: { readonly grouping: Grouping; readonly searching: Searching }) {
  const { by, groups, otherGroups } = grouping
  const [chosen, setChosen] = useState('Sum')
  const figures = groups.map(listGroupFigures)
  const names = [...new Set(figures.flat().map(({ name }) => name))]
  const shown = names.includes(chosen) ? chosen : 'Records'
  const column = figures.map(row => row.find(({ name }) => name === shown))
  const aligned = alignDecimals(column.map(figure => figure?.text ?? '—'))
  const bars = groups.map((group, index) => {
    const figure = column[index]
    return {
      equals: group.group,
      text: group.group === null ? texts.missing : formatGroup(group, grouping),
      size: Math.abs(Number(figure?.text.replaceAll(/[,≥]/g, ''))) || 0,
      figure: `${figure?.isEstimate === true ? '≈ ' : ''}${aligned[index]}`,
      detail: shown === 'Records' ? '' : texts.bucketCount(group.records),
    }
  })
  return (
    <div className={styles.overTime}>
      <div className={styles.line}>
        <h3 className="grow">{texts.groups}</h3>
        <Select
          label={texts.groupFigure}
          value={shown}
          options={names.map(name => ({ value: name, label: name }))}
          onChange={setChosen}
        />
      </div>
      <Bars label={texts.groups} field={by} bars={bars} searching={searching} />
      {otherGroups > 0 && <p className="muted">{texts.otherGroups(otherGroups)}</p>}
    </div>
  )
}
