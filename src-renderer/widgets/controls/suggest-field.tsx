import { useMemo, useState } from 'react'
import { Popover } from 'radix-ui'
import { classes } from '../classes.ts'
import styles from './controls.module.css'
import { TextField, type TextFieldProps } from './fields.tsx'
import { OptionList, useListbox } from './option-list.tsx'
import { estimatePopupWidth, filterOptions, toOption } from './search-options.ts'
import { texts } from '../texts.ts'

interface SuggestFieldProps extends TextFieldProps {
  readonly suggestions: readonly string[]
}

const keepFocus = (event: Event) => event.preventDefault()

/** A text field that accepts any text, and suggests the names that contain it. Typing, a click or ↓ shows them. */
export function SuggestField({ suggestions, ...field }: SuggestFieldProps) {
  const { value, onChange } = field
  const [isOpen, setOpen] = useState(false)
  const options = useMemo(() => {
    const found = isOpen ? filterOptions(suggestions.map(toOption), value) : []
    return found.length === 1 && found[0]?.value === value ? [] : found
  }, [isOpen, suggestions, value])
  const change = (text: string, staysOpen: boolean) => {
    onChange(text)
    setOpen(staysOpen)
    listbox.activate(undefined)
  }
  const listbox = useListbox({ options, onChoose: name => change(name, false), isOptional: true })
  return (
    <Popover.Root open={options.length > 0} onOpenChange={setOpen}>
      <Popover.Anchor asChild>
        <TextField
          {...field}
          // A password field must not have the role of a combobox.
          {...(field.type === 'password' ? {} : listbox.inputProps)}
          onChange={text => change(text, true)}
          onClick={() => setOpen(true)}
          onKeyDown={event => {
            listbox.inputProps.onKeyDown(event)
            if (event.key === 'ArrowDown') setOpen(true)
            if (event.key === 'Enter') setOpen(false)
          }}
          onBlur={event => {
            setOpen(false)
            field.onBlur?.(event)
          }}
        />
      </Popover.Anchor>
      <Popover.Portal>
        <Popover.Content
          role="presentation"
          className={classes(styles.popup, styles.searchPopup, styles.suggestions)}
          align="start"
          style={{ minWidth: estimatePopupWidth(options) }}
          sideOffset={4}
          collisionPadding={8}
          onOpenAutoFocus={keepFocus}
          onCloseAutoFocus={keepFocus}
        >
          <OptionList key={value} label={texts.picker.suggestions} listbox={listbox} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  )
}
