import { X } from 'lucide-react'
import { Button } from '../../../widgets/controls/button.tsx'
import { withoutField } from '../scan/field-filters.ts'
import { filterText } from '../scan/filter-draft.ts'
import type { Searching } from '../scan/use-search.ts'
import { texts } from './texts.ts'
import styles from './stats.module.css'

/**
 * Shows a removable chip for each filter that the user has added by picking one of a field's top values in the statistics panel. The
 * filters stay when the panel is closed.
 */
export function FieldFilterBar({ searching }: { readonly searching: Searching }) {
  const { fieldFilters, setFieldFilters } = searching
  if (fieldFilters.length === 0) return null
  return (
    <div className={styles.filters} role="group" aria-label={texts.filters}>
      <span className="muted">{texts.filteredTo}</span>
      {fieldFilters.map(filter => (
        <Button
          key={filterText(filter)}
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
