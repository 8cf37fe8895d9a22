import { printable } from '../../domain/printable.ts';

/** HTML markup that Slipway has created. All other text is escaped when it is inserted. */
export class Html {
  readonly markup: string;

  constructor(markup: string) {
    this.markup = markup;
  }
}

export type HtmlValue = Html | string | number | readonly HtmlValue[];

/**
 * Template tag for HTML. Escapes all inserted values, as text or as attributes in double quotes, except results of this
 * tag.
 */
export function html(strings: TemplateStringsArray, ...values: readonly HtmlValue[]): Html {
  return new Html(strings.map((text, index) => (index < values.length ? text + markupOf(values[index] ?? '') : text)).join(''));
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;', '`': '&#96;' };

function markupOf(value: HtmlValue): string {
  if (value instanceof Html) return value.markup;
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return printable(value).replaceAll(/[&<>"'`]/g, (character) => entities[character] ?? '');
  return value.map(markupOf).join('');
}
