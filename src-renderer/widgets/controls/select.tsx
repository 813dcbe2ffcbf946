import { Select as Radix } from 'radix-ui'
import { Check, ChevronDown } from 'lucide-react'
import { classes } from '../classes.ts'
import styles from './controls.module.css'
import { SearchSelect } from './search-select.tsx'
import { texts } from '../texts.ts'

export interface SelectOption<T extends string> {
  readonly value: T
  readonly label: string
  readonly hint?: string
}

export interface SelectProps<T extends string> {
  /** The accessible name, which is not shown. */
  readonly label: string
  /** Null shows the placeholder. */
  readonly value: T | null
  readonly placeholder?: string
  readonly options: readonly SelectOption<T>[]
  readonly onChange: (value: T) => void
  readonly disabled?: boolean
  readonly className?: string
}

/** The limit for a plain select, which is slow with many options because it renders them all even while it is closed. */
const plainOptionsMax = 20

/** A select for any number of options. A long list gets a search field. Values must not be empty strings. */
export function Select<T extends string>(props: SelectProps<T>) {
  const { label, value, placeholder = '', options, onChange, disabled = false, className } = props
  if (options.length <= plainOptionsMax) return <PlainSelect {...props} />
  return (
    <SearchSelect
      label={label}
      value={value ?? ''}
      shown={options.find(option => option.value === value)?.label ?? placeholder}
      options={() => options}
      onChange={next => next !== value && onChange(next as T)}
      placeholder={texts.picker.search}
      nothing={texts.picker.nothing}
      className={className}
      trigger={{ role: 'combobox', title: label, disabled }}
    />
  )
}

function PlainSelect<T extends string>(props: SelectProps<T>) {
  const { label, value, placeholder, options, onChange, disabled = false, className } = props
  return (
    <Radix.Root value={value ?? ''} onValueChange={next => onChange(next as T)} disabled={disabled}>
      <Radix.Trigger className={classes(styles.select, className)} aria-label={label} title={label}>
        <Radix.Value placeholder={placeholder} />
        <Radix.Icon asChild>
          <ChevronDown size={12} aria-hidden className="faint" />
        </Radix.Icon>
      </Radix.Trigger>
      <Radix.Portal>
        <Radix.Content className={styles.popup} position="popper" sideOffset={3}>
          <Radix.Viewport>
            {options.map(option => (
              <Radix.Item key={option.value} value={option.value} className={styles.item ?? ''}>
                <Radix.ItemText>{option.label}</Radix.ItemText>
                {option.hint !== undefined && <span className={styles.itemHint}>{option.hint}</span>}
                <Radix.ItemIndicator>
                  <Check size={12} aria-hidden />
                </Radix.ItemIndicator>
              </Radix.Item>
            ))}
          </Radix.Viewport>
        </Radix.Content>
      </Radix.Portal>
    </Radix.Root>
  )
}
