// Guesses from a field's name what the field holds, so that a generated sample can have a realistic value in it.
// Examples: `contactEmail` holds an email address, `created_at` a timestamp, and `quantity` a number from 1 to 20.

/** The values for a well-known text field: a fixed `example`, and a `template` that generates random ones. */
interface TextRule {
  readonly pattern: RegExp
  readonly example: string
  readonly template: string
}

/** The values for a well-known integer field: a fixed `example`, and the range of random ones. */
interface IntegerRule {
  readonly pattern: RegExp
  readonly example: number
  readonly from: number
  readonly to: number
}

/** Several of these may apply to one name, and the field's type decides among them: `day` is a date as text, but 1 to 28 as a number. */
interface FieldNameMeaning {
  /** The name in lower case, with spaces between the words. All patterns in this file are matched against this form. */
  readonly words: string
  readonly textRule: TextRule | undefined
  readonly integerRule: IntegerRule | undefined
  readonly isTimestamp: boolean
  readonly isMilliseconds: boolean
  readonly isDate: boolean
  readonly isYear: boolean
  readonly isMoney: boolean
  readonly isId: boolean
}

export function interpretFieldName(name: string): FieldNameMeaning {
  const words = splitWords(name)
  return {
    words,
    textRule: textRules.find(({ pattern }) => pattern.test(words)),
    integerRule: integerRules.find(({ pattern }) => pattern.test(words)),
    isTimestamp: /\b(at|time|timestamp|date time)$/.test(words),
    isMilliseconds: /\b(ms|millis)$/.test(words),
    isDate: /\b(date|day)$/.test(words),
    isYear: /\byear$/.test(words),
    isMoney: /\b(price|total|amount|cost|sum)$/.test(words),
    isId: /\bid$/.test(words),
  }
}

/** Converts `shippingAddress_line1` to `shipping address line 1`. */
const splitWords = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, '$1 $2')
    .replace(/([A-Z])([A-Z][a-z])/g, '$1 $2')
    .replace(/([A-Za-z])(\d)/g, '$1 $2')
    .replace(/[^\p{L}\p{N}]+/gu, ' ')
    .trim()
    .toLowerCase()

export const exampleUuid = '3f2504e0-4f89-41d3-9a0c-0305e82c3301'

/** The first rule that matches a field's name is used. */
const textRules: readonly TextRule[] = [
  { pattern: /\b(uuid|guid)$/, example: exampleUuid, template: '{{uuid}}' },
  { pattern: /\be ?mail( address)?$/, example: 'ada@example.com', template: '{{email}}' },
  { pattern: /\b(first|given) name$/, example: 'Ada', template: '{{firstName}}' },
  { pattern: /\b(last|family) name$|\bsurname$/, example: 'Okafor', template: '{{lastName}}' },
  { pattern: /\b(customer|user|full|display|contact)? ?name$/, example: 'Ada Okafor', template: '{{firstName}} {{lastName}}' },
  { pattern: /\bcurrency( code)?$/, example: 'EUR', template: '{{pick EUR|USD|GBP|CHF|INR}}' },
  { pattern: /\bcountry( code)?$/, example: 'DE', template: '{{country}}' },
  { pattern: /\b(city|town)$/, example: 'Berlin', template: '{{city}}' },
  { pattern: /\b(street|address( line)?)( 1)?$/, example: 'Hauptstraße 1', template: '{{random 1 200}} {{lastName}} Street' },
  { pattern: /\b(postal code|postcode|zip( code)?)$/, example: '10115', template: '{{random 10000 99999}}' },
  { pattern: /\b(phone|mobile)( number)?$/, example: '+49 30 901820', template: '+1 202 555 01{{random 10 99}}' },
  { pattern: /\b(url|uri|link|website)$/, example: 'https://example.com', template: 'https://example.com/{{word}}' },
  { pattern: /\b(language|locale)( code)?$/, example: 'en', template: '{{pick en|de|es|fr|ja}}' },
]

const integerRules: readonly IntegerRule[] = [
  { pattern: /\bmonth$/, example: 1, from: 1, to: 12 },
  { pattern: /\bday$/, example: 31, from: 1, to: 28 },
  { pattern: /\bhours?$/, example: 1, from: 0, to: 23 },
  { pattern: /\b(minutes?|seconds?)$/, example: 1, from: 0, to: 59 },
  { pattern: /\bage$/, example: 1, from: 18, to: 90 },
  { pattern: /\b(quantity|counts?|amount|items)$/, example: 2, from: 1, to: 20 },
  { pattern: /\b(percent|percentage)$/, example: 50, from: 0, to: 100 },
  { pattern: /\b(cents|price|total)$/, example: 1_299, from: 100, to: 50_000 },
]
