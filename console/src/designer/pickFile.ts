import { toast } from '../ui';
import { readTextFile } from './edit/encoding';

// Safari drops the event of an input that nothing refers to.
const picker = Object.assign(document.createElement('input'), {
  type: 'file',
  accept: '.yaml,.yml,.json',
});

/** Asks the user for a YAML or JSON file, and reports one that cannot be read. */
export function pickFile(onText: (text: string, name: string) => void): void {
  picker.value = '';
  picker.onchange = () => {
    const file = picker.files?.[0];
    if (!file) return;
    readTextFile(file).then(
      (text) => onText(text, file.name),
      (error: Error) => toast(error.message, 'danger'),
    );
  };
  picker.click();
}
