import { X } from 'lucide-react'
import { Button } from '../../../widgets/button.tsx'
import { withoutField } from '../scan/field-filters.ts'
import { filterText } from '../scan/filter-draft.ts'
import type { Searching } from '../scan/use-search.ts'
import { texts } from './texts.ts'
import styles from './stats.module.css'

/** The filters that were chosen among the top values. They stay when the panel is closed. */
export function FieldFilterBar({ searching: { fieldFilters, setFieldFilters } }: { readonly searching: Searching }) {
  if (fieldFilters.length === 0) return null
  return (
    <div className={styles.filters} role="group" aria-label={texts.filters}>
      <span className="muted">{texts.filteredTo}</span>
      {fieldFilters.map(filter => (
        <Button
          key={filter.field}
          aria-label={texts.removeFilter(filterText(filter))}
          title={texts.removeFilter(filterText(filter))}
          onClick={() => setFieldFilters(withoutField(fieldFilters, filter.field))}
        >
          <span className="cut mono">{filterText(filter)}</span>
          <X aria-hidden />
        </Button>
      ))}
    </div>
  )
}
