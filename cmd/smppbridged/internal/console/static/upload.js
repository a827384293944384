
// A file that is too large is refused before it travels.
for (const input of document.querySelectorAll('input[data-max-mib]')) {
  input.addEventListener('change', () => {
    const tooLarge = input.files[0]?.size > input.dataset.maxMib * 2 ** 20;
    input.setCustomValidity(tooLarge ? input.dataset.tooLarge : '');
    input.reportValidity();
  });
}
