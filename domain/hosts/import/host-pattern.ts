/** Largest number of host names that an Ansible pattern may expand to, because a mistyped range could exhaust the memory. */
const mostNames = 10_000;
const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

/**
 * Returns the names that an Ansible pattern describes: "node[01:10].example.com", "db-[a:c]", "[1:9:2]". Several ranges
 * give all combinations.
 * @returns a sentence as `problem` if a range is invalid
 */
export function expandPattern(pattern: string): readonly string[] | { readonly problem: string } {
  const [whole, before = '', inside = '', after = ''] = /^([^[]*)\[([^\]]*)\](.*)$/.exec(pattern) ?? [];
  // An IPv6 address in brackets is not a range.
  if (whole === undefined || /::|(:.*){3}/.test(inside)) return [pattern];
  const values = expandRange(inside);
  if ('problem' in values) return values;
  const rest = expandPattern(after);
  if ('problem' in rest) return rest;
  if (values.length * rest.length > mostNames) return { problem: `stands for more than ${mostNames} hosts` };
  return values.flatMap((value) => rest.map((end) => `${before}${value}${end}`));
}

function expandRange(text: string): readonly string[] | { readonly problem: string } {
  const [, from = '', to = '', step = '1'] = /^(\w*):(\w+)(?::(\d+))?$/.exec(text) ?? [];
  const [first, last, by] = [letters.indexOf(from), letters.indexOf(to), Number(step)];
  if (by < 1 || to === '') return { problem: `has the range [${text}], which is not of the form [1:9] or [a:f]` };
  if (from.length === 1 && to.length === 1 && first >= 0 && last >= first) {
    return count(first, last, by).map((index) => letters.charAt(index));
  }
  const [begin, end] = [Number(from), Number(to)];
  if (!/^\d*$/.test(from) || !/^\d+$/.test(to) || begin > end) {
    return { problem: `has the range [${text}], which is not in ascending order` };
  }
  const isPadded = from.length > 1 && from.startsWith('0');
  if (isPadded && from.length !== to.length) return { problem: `has the range [${text}], whose numbers differ in length` };
  if ((end - begin) / by > mostNames) return { problem: `stands for more than ${mostNames} hosts` };
  return count(begin, end, by).map((number) => String(number).padStart(isPadded ? from.length : 1, '0'));
}

function count(from: number, to: number, step: number): readonly number[] {
  return Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, index) => from + index * step);
}
